- name: api?peer=east
  virtual_hosts:
  - name: api?peer=east
    domains:
    - "*"
    routes:
    - match:
        prefix: /
      route:
        cluster: api.default.east.external.PEER.consul
