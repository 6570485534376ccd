- name: own_public
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filter_chain_match:
      source_type: EXTERNAL
    filters:
    - name: http
      typed_config:
        stat_prefix: own
        route_config: {}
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
        - name: router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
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
  default_filter_chain:
    filters:
    - name: envoy.filters.network.rbac
      config_discovery:
        config_source:
          ads: {}
          resource_api_version: V3
        type_urls:
        - type.googleapis.com/envoy.extensions.filters.network.rbac.v3.RBAC
    - name: tcp
      typed_config:
        stat_prefix: own
        cluster: own_app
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
          alpn_protocols:
          - http/1.1
          tls_certificate_sds_secret_configs:
          - name: leaf:web
            sds_config:
              ads: {}
              resource_api_version: V3
          combined_validation_context:
            default_validation_context: {}
            validation_context_sds_secret_config:
              name: callers:web:CLUSTER.consul
              sds_config:
                ads: {}
                resource_api_version: V3
        require_client_certificate: true
        disable_stateless_session_resumption: true
        disable_stateful_session_resumption: true
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
- name: db:127.0.0.1:$PORT1
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT1
  filter_chains:
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.db.default.default.dc1
        cluster: own_db
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
- name: api:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.api.default.default.dc1
        cluster: api.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
