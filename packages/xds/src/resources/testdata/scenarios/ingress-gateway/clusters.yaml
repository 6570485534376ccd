- name: db.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 5
      max_pending_requests: 16384
      max_requests: 16384
      retry_budget:
        budget_percent:
          value: 20
        min_retry_concurrency: 32
  outlier_detection:
    consecutive_5xx: 3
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
        - name: leaf:ingress-gateway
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
- name: shop.default.dc1.internal.CLUSTER.consul
  type: EDS
  eds_cluster_config:
    eds_config:
      ads: {}
      resource_api_version: V3
  connect_timeout: 5s
  circuit_breakers:
    thresholds:
    - max_connections: 50
      max_pending_requests: 16384
      max_requests: 16384
      retry_budget:
        budget_percent:
          value: 20
        min_retry_concurrency: 32
  outlier_detection:
    consecutive_5xx: 3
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
        - name: leaf:ingress-gateway
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/shop
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: shop.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
