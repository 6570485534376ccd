- cluster_name: 24bc9c2e~db.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 3
  policy:
    overprovisioning_factor: 1000000
- cluster_name: nearest-db.default.dc1.query.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.1
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 3
  policy:
    overprovisioning_factor: 1000000
