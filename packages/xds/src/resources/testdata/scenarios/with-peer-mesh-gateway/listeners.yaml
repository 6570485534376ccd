- name: default:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filter_chain_match:
      server_names:
      - consul.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: consul.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - ledger.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: ledger.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - shop.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: shop.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - "*.dc2.internal.CLUSTER.consul"
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_remote.default.dc2
        cluster: dc2.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - api.default.default.west.external.PEER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: api.default.default.west.external.PEER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - db.default.default.west.external.PEER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: db.default.default.west.external.PEER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - ledger.default.default.east.external.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local_peered.ledger.default.default.dc1
        cluster: exported~ledger.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - shop.default.default.east.external.CLUSTER.consul
    filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: mesh_gateway_local_peered.shop.default.default.dc1
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: shop
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        forward_client_cert_details: SANITIZE_SET
        set_current_client_cert_details:
          cert: true
          uri: true
          chain: true
        upgrade_configs:
        - upgrade_type: websocket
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
          - name: leaf:with-peer-mesh-gateway
            sds_config:
              ads: {}
              resource_api_version: V3
          combined_validation_context:
            default_validation_context:
              match_typed_subject_alt_names:
              - san_type: URI
                matcher:
                  prefix: spiffe://PEER.consul/
            validation_context_sds_secret_config:
              name: domains:PEER.consul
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
        stat_prefix: mesh_gateway_local.default
        cluster: ""
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: unknown_server_name
  listener_filters:
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
