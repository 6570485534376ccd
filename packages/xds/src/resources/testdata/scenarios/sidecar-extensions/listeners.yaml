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
                prefix: /
              route:
                cluster: local_app
        http_filters:
        - name: envoy.filters.http.ext_authz
          typed_config:
            grpc_service:
              envoy_grpc:
                cluster_name: authz.default.dc1.internal.CLUSTER.consul
                authority: authz
              timeout: 2s
              initial_metadata:
              - key: tenant
                value: blue
            with_request_body:
              max_request_bytes: 1024
              allow_partial_message: true
            status_on_error:
              code: ServiceUnavailable
            metadata_context_namespaces:
            - consul
            transport_api_version: V3
            stat_prefix: response
            "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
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
        - name: envoy.filters.http.header_to_metadata
          typed_config:
            request_rules:
            - header: x-forwarded-client-cert
              on_header_present:
                metadata_namespace: consul
                key: trust-domain
                regex_value_rewrite:
                  pattern:
                    regex: ^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$
                  substitution: \1
            - header: x-forwarded-client-cert
              on_header_present:
                metadata_namespace: consul
                key: partition
                regex_value_rewrite:
                  pattern:
                    regex: ^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$
                  substitution: \2
            - header: x-forwarded-client-cert
              on_header_present:
                metadata_namespace: consul
                key: namespace
                regex_value_rewrite:
                  pattern:
                    regex: ^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$
                  substitution: \3
            - header: x-forwarded-client-cert
              on_header_present:
                metadata_namespace: consul
                key: datacenter
                regex_value_rewrite:
                  pattern:
                    regex: ^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$
                  substitution: \4
            - header: x-forwarded-client-cert
              on_header_present:
                metadata_namespace: consul
                key: service
                regex_value_rewrite:
                  pattern:
                    regex: ^.*;URI=spiffe://([^/]+)(?:/ap/([^/]+))?/ns/([^/]+)/dc/([^/]+)/svc/([^;,]+).*$
                  substitution: \5
            "@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config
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
- name: authz:127.0.0.1:$PORT1
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT1
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream.authz.default.default.dc1
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: authz
        http_filters:
        - name: envoy.filters.http.grpc_stats
          typed_config:
            stats_for_all_methods: true
            "@type": type.googleapis.com/envoy.extensions.filters.http.grpc_stats.v3.FilterConfig
        - name: envoy.filters.http.grpc_http1_bridge
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.grpc_http1_bridge.v3.Config
        - name: envoy.filters.http.lua
          typed_config:
            default_source_code:
              inline_string: function envoy_on_request(request) end
            "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        upgrade_configs:
        - upgrade_type: websocket
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
  per_connection_buffer_limit_bytes: 32768
  traffic_direction: OUTBOUND
- name: exposed_path_metrics:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: exposed_path_filter_metrics_$PORT2
        route_config:
          name: exposed_path_filter_metrics_$PORT2
          virtual_hosts:
          - name: exposed_path_filter_metrics_$PORT2
            domains:
            - "*"
            routes:
            - match:
                path: /metrics
              route:
                cluster: exposed_cluster_9090_http2
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
  traffic_direction: INBOUND
