- cluster_name: failover-target~0~db.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.2
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
    priority: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: failover-target~1~db.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.2.1
            port_value: 2
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
