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
    - name: envoy.filters.network.connection_limit
      typed_config:
        stat_prefix: inbound_connection_limit
        max_connections: "50"
        "@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: public_listener
        cluster: local_app
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    metadata:
      filter_metadata:
        lictor:
          admitted:
          - (?i:(?:[^/a][^/]*|a(?:[^/.][^/]*|\.(?:[^/b][^/]*|b(?:[^/][^/]*))?)?)?)
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_minimum_protocol_version: TLSv1_3
            tls_maximum_protocol_version: TLSv1_3
            ecdh_curves:
            - X25519MLKEM768
            - X25519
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
  connection_balance_config:
    exact_balance: {}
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
        cluster: 24bc9c2e~db.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
- name: prepared_query:nearest-db:$DIR/db.sock
  address:
    pipe:
      path: $DIR/db.sock
      mode: 416
  filter_chains:
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.prepared_query_nearest-db
        cluster: nearest-db.default.dc1.query.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
