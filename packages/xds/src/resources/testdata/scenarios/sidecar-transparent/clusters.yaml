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
              port_value: $PORT1
- name: original-destination
  type: ORIGINAL_DST
  connect_timeout: 5s
  lb_policy: CLUSTER_PROVIDED
  typed_extension_protocol_options:
    envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
      use_downstream_protocol_config:
        http_protocol_options: {}
        http2_protocol_options: {}
      "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
- name: bank.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/bank
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: bank.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: ledger.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/ledger
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: ledger.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: passthrough~ledger.default.dc1.internal.CLUSTER.consul
  type: ORIGINAL_DST
  connect_timeout: 5s
  lb_policy: CLUSTER_PROVIDED
  transport_socket:
    name: tls
    typed_config:
      common_tls_context:
        tls_params:
          tls_maximum_protocol_version: TLSv1_3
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
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/ledger
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: ledger.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
- name: orders.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/orders
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: orders.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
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
- name: web.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/web
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: web.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: destination.192-0-2-7.bank.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/bank
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: destination.192-0-2-7.bank.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: destination.bank-test.bank.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
          sds_config:
            ads: {}
            resource_api_version: V3
        combined_validation_context:
          default_validation_context:
            match_typed_subject_alt_names:
            - san_type: URI
              matcher:
                exact: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/bank
                ignore_case: true
          validation_context_sds_secret_config:
            name: roots
            sds_config:
              ads: {}
              resource_api_version: V3
      sni: destination.bank-test.bank.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: destination.shop-test.shop.default.dc1.internal.CLUSTER.consul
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
        - name: leaf:web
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
      sni: destination.shop-test.shop.default.dc1.internal.CLUSTER.consul
      "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
  common_lb_config:
    healthy_panic_threshold: {}
- name: exposed_cluster_$PORT1
  type: STATIC
  connect_timeout: 5s
  load_assignment:
    cluster_name: exposed_cluster_$PORT1
    endpoints:
    - lb_endpoints:
      - endpoint:
          address:
            socket_address:
              address: 127.0.0.1
              port_value: $PORT1
