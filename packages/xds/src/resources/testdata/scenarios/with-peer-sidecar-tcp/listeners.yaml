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
          - (?i:web)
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
            default_validation_context: {}
            validation_context_sds_secret_config:
              name: callers:ledger:CLUSTER.consul,PEER.consul
              sds_config:
                ads: {}
                resource_api_version: V3
        require_client_certificate: true
        disable_stateless_session_resumption: true
        disable_stateful_session_resumption: true
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
  traffic_direction: INBOUND
- name: db?peer=east:127.0.0.1:$PORT1
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT1
  filter_chains:
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream_peered.db.default.east
        cluster: db.default.east.external.PEER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
- name: api?peer=east:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream_peered.api.default.east
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: api?peer=east
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        upgrade_configs:
        - upgrade_type: websocket
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
  traffic_direction: OUTBOUND
