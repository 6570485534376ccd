- name: shop
  virtual_hosts:
  - name: shop
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: exported~shop.default.dc1.internal.CLUSTER.consul
