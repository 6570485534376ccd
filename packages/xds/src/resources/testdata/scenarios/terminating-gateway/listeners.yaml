- name: default:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filter_chain_match:
      server_names:
      - db.default.dc1.internal.CLUSTER.consul
    filters:
    - name: db/envoy.filters.network.rbac
      config_discovery:
        config_source:
          ads: {}
          resource_api_version: V3
        type_urls:
        - type.googleapis.com/envoy.extensions.filters.network.rbac.v3.RBAC
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.db.default.default.dc1
        cluster: db.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    metadata:
      filter_metadata:
        lictor:
          admitted:
          - (?i:(?:[^/][^/]*)?)
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_maximum_protocol_version: TLSv1_3
          tls_certificate_sds_secret_configs:
          - name: leaf:db
            sds_config:
              ads: {}
              resource_api_version: V3
          combined_validation_context:
            default_validation_context: {}
            validation_context_sds_secret_config:
              name: callers:db:CLUSTER.consul
              sds_config:
                ads: {}
                resource_api_version: V3
        require_client_certificate: true
        disable_stateless_session_resumption: true
        disable_stateful_session_resumption: true
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
  - filter_chain_match:
      server_names:
      - payments.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream.payments.default.default.dc1
        route_config:
          name: upstream.payments.default.default.dc1
          virtual_hosts:
          - name: upstream.payments.default.default.dc1
            domains:
            - "*"
            routes:
            - match:
                prefix: /
              route:
                cluster: payments.default.dc1.internal.CLUSTER.consul
                auto_host_rewrite: true
                timeout: 4s
                hash_policy:
                - cookie:
                    name: user
                    ttl: 60s
        http_filters:
        - name: payments/envoy.filters.http.jwt_authn
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
        - name: payments/lictor.join_header_lines
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
        - name: payments/envoy.filters.http.rbac
          config_discovery:
            config_source:
              ads: {}
              resource_api_version: V3
            type_urls:
            - type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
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
          - h2
          - http/1.1
          tls_certificate_sds_secret_configs:
          - name: leaf:payments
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
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: terminating_gateway.default
        cluster: ""
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: unknown_server_name
  listener_filters:
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
  traffic_direction: INBOUND
