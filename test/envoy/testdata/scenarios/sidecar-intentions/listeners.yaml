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
          typed_config:
            providers:
              staff:
                issuer: staff
                remote_jwks:
                  http_uri:
                    uri: https://127.0.0.1:$PORT1/keys
                    cluster: jwks_cluster_staff
                    timeout: 5s
                  cache_duration: 60s
                forward: true
                from_headers:
                - name: x-token
                forward_payload_header: x-claims
                payload_in_metadata: jwt_payload_staff
                clock_skew_seconds: 30
                from_cookies:
                - token
              guests:
                remote_jwks:
                  http_uri:
                    uri: http://127.0.0.1:$PORT1/keys
                    cluster: jwks_cluster_guests
                    timeout: 5s
                  retry_policy:
                    num_retries: 2
                payload_in_metadata: jwt_payload_guests
                clock_skew_seconds: 30
            rules:
            - match:
                prefix: ""
              requires:
                requires_all:
                  requirements:
                  - requires_any:
                      requirements:
                      - provider_name: staff
                      - allow_missing_or_failed: {}
                  - requires_any:
                      requirements:
                      - provider_name: guests
                      - allow_missing_or_failed: {}
            "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
        - name: envoy.filters.http.rbac
          typed_config:
            rules:
              policies:
                from shop:
                  permissions:
                  - and_rules:
                      rules:
                      - or_rules:
                          rules:
                          - and_rules:
                              rules:
                              - header:
                                  name: :method
                                  string_match:
                                    exact: GET
                              - or_rules:
                                  rules:
                                  - sourced_metadata:
                                      metadata_matcher:
                                        filter: envoy.filters.http.jwt_authn
                                        path:
                                        - key: jwt_payload_staff
                                        - key: role
                                        value:
                                          string_match:
                                            exact: admin
                                  - sourced_metadata:
                                      metadata_matcher:
                                        filter: envoy.filters.http.jwt_authn
                                        path:
                                        - key: jwt_payload_staff
                                        - key: role
                                        value:
                                          list_match:
                                            one_of:
                                              string_match:
                                                exact: admin
                          - not_rule:
                              and_rules:
                                rules:
                                - url_path:
                                    path:
                                      safe_regex:
                                        regex: /(?:a|%61)(?:d|%64)(?:m|%6[dD])(?:i|%69)(?:n|%6[eE])(?:(?:\.|%2[eE])+|(?:\.|%2[eE])*(?:;|%3[bB])[^/]*)?.*
                                - header:
                                    name: :authority
                                    string_match:
                                      safe_regex:
                                        regex: (?:\C*,\s*)?(?:\C*\.internal)(?:\s*,\C*)?
                      - url_path:
                          path:
                            safe_regex:
                              regex: (?i)(?:[^%]|%(?:2[0-24-9a-e]|[37][0-9a-e]|[46][0-9a-f]|5[0-9abd-f])|(?:%c[2-9a-f]|%d[0-9a-f]|%e0%[ab][0-9a-f]|%ed%[89][0-9a-f]|%e[1-9a-cef]%[89ab][0-9a-f]|(?:%f0%[9ab][0-9a-f]|%f[1-3]%[89ab][0-9a-f]|%f4%8[0-9a-f])%[89ab][0-9a-f])%[89ab][0-9a-f])*
                      - not_rule:
                          url_path:
                            path:
                              safe_regex:
                                regex: .*/(?:(?:\.|%2[eE])+|(?:\.|%2[eE])*(?:;|%3[bB])[^/]*)(?:/.*)?
                      - or_rules:
                          rules:
                          - sourced_metadata:
                              metadata_matcher:
                                filter: envoy.filters.http.jwt_authn
                                path:
                                - key: jwt_payload_staff
                                value:
                                  present_match: true
                          - sourced_metadata:
                              metadata_matcher:
                                filter: envoy.filters.http.jwt_authn
                                path:
                                - key: jwt_payload_guests
                                value:
                                  present_match: true
                  principals:
                  - authenticated:
                      principal_name:
                        safe_regex:
                          regex: spiffe://CLUSTER\.consul/ns/default/dc/[^/]+/svc/(?i:shop)
            "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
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
