- name: public_listener:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filters:
    - name: envoy.filters.network.rbac
      config_discovery:
        config_source:
          ads: {}
          resource_api_version: V3
        type_urls:
        - type.googleapis.com/envoy.extensions.filters.network.rbac.v3.RBAC
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: public_listener
        cluster: local_app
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
  traffic_direction: INBOUND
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
        cluster: failover~db.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
