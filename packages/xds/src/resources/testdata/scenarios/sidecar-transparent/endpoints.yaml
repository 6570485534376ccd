- cluster_name: bank.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.4
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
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
- cluster_name: orders.default.dc1.internal.CLUSTER.consul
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
- cluster_name: shop.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.4
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: web.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.0.1
            port_value: $PORT0
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: destination.192-0-2-7.bank.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.4
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: destination.bank-test.bank.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.4
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
- cluster_name: destination.shop-test.shop.default.dc1.internal.CLUSTER.consul
  endpoints:
  - lb_endpoints:
    - endpoint:
        address:
          socket_address:
            address: 127.0.1.4
            port_value: 1
      health_status: HEALTHY
      load_balancing_weight: 1
  policy:
    overprovisioning_factor: 1000000
