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
  listener_filters:
  - name: envoy.filters.listener.original_dst
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.original_dst.v3.OriginalDst
  traffic_direction: INBOUND
- name: outbound_listener:127.0.0.1:$PORT2
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT2
  filter_chains:
  - name: ~loopback
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.bank.default.default.dc1
        cluster: bank.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: service//bank
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.ledger.default.default.dc1
        cluster: ledger.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: service//ledger
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.ledger.default.default.dc1
        cluster: passthrough~ledger.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: passthrough~service//ledger
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream.orders.default.default.dc1
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: orders
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        upgrade_configs:
        - upgrade_type: websocket
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    name: service//orders
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream.shop.default.default.dc1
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
        upgrade_configs:
        - upgrade_type: websocket
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    name: service//shop
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.web.default.default.dc1
        cluster: web.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: service//web
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.destination.192-0-2-7.bank.default.dc1.internal.CLUSTER.consul
        cluster: destination.192-0-2-7.bank.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: destination.443.192.0.2.7
  - filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.destination.bank-test.bank.default.dc1.internal.CLUSTER.consul
        cluster: destination.bank-test.bank.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: destination.443.bank.test
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: upstream.destination.80.~http.default.dc1.internal.CLUSTER.consul
        rds:
          config_source:
            ads: {}
            resource_api_version: V3
          route_config_name: destination.80.~http
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        upgrade_configs:
        - upgrade_type: websocket
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
    name: destination.80.~http
  - name: ~denied
  listener_filters:
  - name: envoy.filters.listener.original_dst
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.original_dst.v3.OriginalDst
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
    filter_disabled:
      not_match:
        destination_port_range:
          start: 443
          end: 444
  - name: envoy.filters.listener.tls_inspector
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector
    filter_disabled:
      not_match:
        destination_port_range:
          start: 80
          end: 81
  listener_filters_timeout: 2s
  traffic_direction: OUTBOUND
  continue_on_listener_filters_timeout: true
  default_filter_chain:
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: upstream.original-destination
        cluster: original-destination
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
    name: ~outside
  filter_chain_matcher:
    matcher_tree:
      input:
        name: DestinationIP
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.DestinationIPInput
      exact_match_map:
        map:
          VIRTUAL_IP0:
            action:
              name: ~denied
              typed_config:
                value: ~denied
                "@type": type.googleapis.com/google.protobuf.StringValue
          VIRTUAL_IP1:
            action:
              name: service//web
              typed_config:
                value: service//web
                "@type": type.googleapis.com/google.protobuf.StringValue
          VIRTUAL_IP2:
            action:
              name: service//shop
              typed_config:
                value: service//shop
                "@type": type.googleapis.com/google.protobuf.StringValue
          192.0.2.10:
            action:
              name: service//orders
              typed_config:
                value: service//orders
                "@type": type.googleapis.com/google.protobuf.StringValue
          VIRTUAL_IP3:
            action:
              name: service//orders
              typed_config:
                value: service//orders
                "@type": type.googleapis.com/google.protobuf.StringValue
          127.0.1.2:
            action:
              name: passthrough~service//ledger
              typed_config:
                value: passthrough~service//ledger
                "@type": type.googleapis.com/google.protobuf.StringValue
          VIRTUAL_IP4:
            action:
              name: service//ledger
              typed_config:
                value: service//ledger
                "@type": type.googleapis.com/google.protobuf.StringValue
          VIRTUAL_IP5:
            action:
              name: service//bank
              typed_config:
                value: service//bank
                "@type": type.googleapis.com/google.protobuf.StringValue
          ::1:
            action:
              name: ~loopback
              typed_config:
                value: ~loopback
                "@type": type.googleapis.com/google.protobuf.StringValue
          127.0.0.1:
            action:
              name: ~loopback
              typed_config:
                value: ~loopback
                "@type": type.googleapis.com/google.protobuf.StringValue
    on_no_match:
      matcher:
        matcher_tree:
          input:
            name: DestinationPort
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.DestinationPortInput
          exact_match_map:
            map:
              "80":
                matcher:
                  matcher_tree:
                    input:
                      name: TransportProtocol
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.TransportProtocolInput
                    exact_match_map:
                      map:
                        raw_buffer:
                          action:
                            name: destination.80.~http
                            typed_config:
                              value: destination.80.~http
                              "@type": type.googleapis.com/google.protobuf.StringValue
              "443":
                matcher:
                  matcher_tree:
                    input:
                      name: DestinationIP
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.DestinationIPInput
                    exact_match_map:
                      map:
                        192.0.2.7:
                          action:
                            name: destination.443.192.0.2.7
                            typed_config:
                              value: destination.443.192.0.2.7
                              "@type": type.googleapis.com/google.protobuf.StringValue
                  on_no_match:
                    matcher:
                      matcher_tree:
                        input:
                          name: ServerName
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.ServerNameInput
                        exact_match_map:
                          map:
                            bank.test:
                              action:
                                name: destination.443.bank.test
                                typed_config:
                                  value: destination.443.bank.test
                                  "@type": type.googleapis.com/google.protobuf.StringValue
- name: exposed_path_health:127.0.0.1:$PORT3
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT3
  filter_chains:
  - filters:
    - name: envoy.filters.network.http_connection_manager
      typed_config:
        stat_prefix: exposed_path_filter_health_$PORT3
        route_config:
          name: exposed_path_filter_health_$PORT3
          virtual_hosts:
          - name: exposed_path_filter_health_$PORT3
            domains:
            - "*"
            routes:
            - match:
                path: /health
              route:
                cluster: exposed_cluster_$PORT1
        http_filters:
        - name: envoy.filters.http.router
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
        tracing:
          random_sampling: {}
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
  traffic_direction: INBOUND
