- name: db:127.0.0.1:$PORT1
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT1
  filter_chains:
  - filters:
    - name: envoy.filters.network.connection_limit
      typed_config:
        stat_prefix: inbound_connection_limit
        max_connections: "16384"
        "@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.db.default.default.dc1
        cluster: db.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  traffic_direction: OUTBOUND
- name: http:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - filters:
    - name: envoy.filters.network.connection_limit
      typed_config:
        stat_prefix: inbound_connection_limit
        max_connections: "16384"
        "@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: ingress_upstream_$PORT2
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: "$PORT2"
        http_filters:
        - name: envoy.filters.http.fault
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        http2_protocol_options:
          max_concurrent_streams: 1024
          initial_stream_window_size: 262144
          initial_connection_window_size: 1048576
        use_remote_address: false
        upgrade_configs:
        - upgrade_type: websocket
        max_request_headers_kb: 60
        normalize_path: true
        preserve_external_request_id: true
        common_http_protocol_options:
          idle_timeout: 620s
        request_headers_timeout: 30s
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    transport_socket:
      name: tls
      typed_config:
        common_tls_context:
          tls_params:
            tls_minimum_protocol_version: TLSv1_2
            tls_maximum_protocol_version: TLSv1_3
            cipher_suites:
            - ECDHE-ECDSA-AES128-GCM-SHA256
          alpn_protocols:
          - http/1.1
          tls_certificate_sds_secret_configs:
          - name: edge-leaf
            sds_config:
              ads: {}
              resource_api_version: V3
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
    transport_socket_connect_timeout: 10s
  listener_filters:
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
  traffic_direction: OUTBOUND
