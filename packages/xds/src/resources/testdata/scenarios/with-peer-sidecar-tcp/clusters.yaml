- name: local_app
  type: STATIC
  connect_timeout: 5s
  load_assignment:
    cluster_name: local_app
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: 1
- name: db.default.east.external.PEER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 16384
      max_pending_requests: 16384
      max_requests: 16384
      retry_budget:
        budget_percent:
          value: 20
        min_retry_concurrency: 32
  outlier_detection:
    consecutive_5xx: 5
    interval: 10s
    base_ejection_time: 30s
    max_ejection_percent: 10
    enforcing_consecutive_5xx: 100
    consecutive_gateway_failure: 5
    enforcing_consecutive_gateway_failure: 0
    always_eject_one_host: false
  transport_socket:
    name: tls
    typed_config:
      common_tls_context:
        tls_params:
          tls_maximum_protocol_version: TLSv1_3
        tls_certificate_sds_secret_configs:
        - name: leaf:ledger
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://PEER.consul/gateway/mesh/dc/east
                ignore_case: true
            - san_type: URI
              matcher:
                exact: spiffe://PEER.consul/ns/default/dc/east/svc/db
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots:PEER.consul
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: db.default.default.west.external.PEER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: api.default.east.external.PEER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 16384
      max_pending_requests: 16384
      max_requests: 16384
      retry_budget:
        budget_percent:
          value: 20
        min_retry_concurrency: 32
  outlier_detection:
    consecutive_5xx: 5
    interval: 10s
    base_ejection_time: 30s
    max_ejection_percent: 10
    enforcing_consecutive_5xx: 100
    consecutive_gateway_failure: 5
    enforcing_consecutive_gateway_failure: 0
    always_eject_one_host: false
  transport_socket:
    name: tls
    typed_config:
      common_tls_context:
        tls_params:
          tls_maximum_protocol_version: TLSv1_3
        tls_certificate_sds_secret_configs:
        - name: leaf:ledger
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://PEER.consul/gateway/mesh/dc/east
                ignore_case: true
            - san_type: URI
              matcher:
                exact: spiffe://PEER.consul/ns/default/dc/east/svc/api
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots:PEER.consul
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: api.default.default.west.external.PEER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
