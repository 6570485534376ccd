- cluster_name: db.default.dc1.internal.CLUSTER.consul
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
