- name: authz
  virtual_hosts:
  - name: authz
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: authz.default.dc1.internal.CLUSTER.consul
