- name: public_listener:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: public_listener
        route_config:
          name: public_listener
          virtual_hosts:
          - name: public_listener
            domains:
            - "*"
            routes:
            - match:
                prefix: /login
              route:
                cluster: local_app
                timeout: 3s
              typed_per_filter_config:
                envoy.filters.http.local_ratelimit:
                  stat_prefix: inbound
                  token_bucket:
                    max_tokens: 5
                    tokens_per_fill: 5
                    fill_interval: 1s
                  filter_enabled:
                    default_value:
                      numerator: 1000000
                      denominator: MILLION
                  filter_enforced:
                    default_value:
                      numerator: 1000000
                      denominator: MILLION
                  "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
            - match:
                prefix: /
              route:
                cluster: local_app
                timeout: 3s
        http_filters:
        - name: envoy.filters.http.jwt_authn
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
        - name: lictor.join_header_lines
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: envoy.filters.http.rbac
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
        - name: envoy.filters.http.local_ratelimit
          typed_config:
            stat_prefix: inbound
            token_bucket:
              max_tokens: 100
              tokens_per_fill: 100
              fill_interval: 1s
            filter_enabled:
              default_value:
                numerator: 1000000
                denominator: MILLION
            filter_enforced:
              default_value:
                numerator: 1000000
                denominator: MILLION
            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        forward_client_cert_details: SANITIZE_SET
        set_current_client_cert_details:
          subject: true
          cert: true
          dns: true
          uri: true
          chain: true
        upgrade_configs:
        - upgrade_type: websocket
        normalize_path: true
        merge_slashes: true
        common_http_protocol_options: {}
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    metadata:
      filter_metadata:
        lictor:
          denied:
          - "*"
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_maximum_protocol_version: TLSv1_3
          alpn_protocols:
          - http/1.1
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
                  prefix: spiffe://CLUSTER.consul/
            validation_context_sds_secret_config:
              name: roots
              sds_config:
                ads: {}
                resource_api_version: V3
        require_client_certificate: true
        disable_stateless_session_resumption: true
        disable_stateful_session_resumption: true
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
  traffic_direction: INBOUND
