- cluster_name: exported~shop.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: consul.default.dc1.internal.CLUSTER.consul
  policy:
    overprovisioning_factor: 1000000
- cluster_name: ledger.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.2
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: shop.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: dc2.internal.CLUSTER.consul
  policy:
    overprovisioning_factor: 1000000
- cluster_name: api.default.default.west.external.PEER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.2.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: db.default.default.west.external.PEER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.2.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: exported~ledger.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.2
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
