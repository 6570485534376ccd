- name: local_app
  type: STATIC
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 50
  load_assignment:
    cluster_name: local_app
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            pipe:
              path: $DIR/app.sock
- name: 24bc9c2e~db.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 1.500s
  circuit_breakers:
    thresholds:
    - max_connections: 3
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
          tls_minimum_protocol_version: TLSv1_2
          tls_maximum_protocol_version: TLSv1_3
          cipher_suites:
          - ECDHE-ECDSA-AES128-GCM-SHA256
          - ECDHE-RSA-CHACHA20-POLY1305
          - AES256-SHA
        tls_certificate_sds_secret_configs:
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/db
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: db.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: nearest-db.default.dc1.query.CLUSTER.consul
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
          tls_minimum_protocol_version: TLSv1_2
          tls_maximum_protocol_version: TLSv1_3
          cipher_suites:
          - ECDHE-ECDSA-AES128-GCM-SHA256
          - ECDHE-RSA-CHACHA20-POLY1305
          - AES256-SHA
        tls_certificate_sds_secret_configs:
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/db
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: nearest-db.default.dc1.query.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
