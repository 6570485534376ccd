- name: billing.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 2s
  lb_policy: RANDOM
  circuit_breakers:
    thresholds:
    - max_connections: 16384
  outlier_detection: {}
- name: v2.billing.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 2s
  lb_policy: RANDOM
  circuit_breakers:
    thresholds:
    - max_connections: 16384
  outlier_detection: {}
- name: consul.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 16384
  outlier_detection: {}
- name: dc2.internal.CLUSTER.consul
  type: LOGICAL_DNS
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 16384
  dns_lookup_family: V4_PREFERRED
  outlier_detection: {}
  upstream_connection_options:
    tcp_keepalive:
      keepalive_time: 60
  load_assignment:
    cluster_name: dc2.internal.CLUSTER.consul
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: localhost
              port_value: 2
        health_status: HEALTHY
        load_balancing_weight: 1
  wait_for_warm_on_init: false
