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
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: true
  common_lb_config:
    healthy_panic_threshold: {}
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
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: false
  common_lb_config:
    healthy_panic_threshold: {}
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
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: false
  common_lb_config:
    healthy_panic_threshold: {}
- name: dc2.internal.CLUSTER.consul
  type: LOGICAL_DNS
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 16384
  dns_lookup_family: V4_PREFERRED
  outlier_detection:
    max_ejection_percent: 10
    always_eject_one_host: false
  common_lb_config:
    healthy_panic_threshold: {}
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
    policy:
      overprovisioning_factor: 1000000
  wait_for_warm_on_init: false
