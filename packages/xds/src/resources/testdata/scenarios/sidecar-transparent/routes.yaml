- name: orders
  virtual_hosts:
  - name: orders
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: orders.default.dc1.internal.CLUSTER.consul
- name: shop
  virtual_hosts:
  - name: shop
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: shop.default.dc1.internal.CLUSTER.consul
- name: destination.80.~http
  virtual_hosts:
  - name: shop.test
    domains:
    - shop.test
    routes:
    - match:
        prefix: /
      route:
        cluster: destination.shop-test.shop.default.dc1.internal.CLUSTER.consul
  - name: ~others
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: original-destination
        timeout: 0s
  ignore_port_in_host_matching: true
