- cluster_name: shadow.default.dc1.internal.CLUSTER.consul
  policy:
    overprovisioning_factor: 1000000
- cluster_name: v2.api.default.dc1.internal.CLUSTER.consul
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
- cluster_name: api.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.2
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
