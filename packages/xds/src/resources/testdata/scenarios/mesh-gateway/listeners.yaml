- name: default:127.0.0.1:$PORT0
  address:
    socket_address:
      address: 127.0.0.1
      port_value: $PORT0
  filter_chains:
  - filter_chain_match:
      server_names:
      - billing.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: billing.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
  - filter_chain_match:
      server_names:
      - v2.billing.default.dc1.internal.CLUSTER.consul
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_local.default
        cluster: v2.billing.default.dc1.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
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
      - "*.dc2.internal.CLUSTER.consul"
    filters:
    - name: envoy.filters.network.tcp_proxy
      typed_config:
        stat_prefix: mesh_gateway_remote.default.dc2
        cluster: dc2.internal.CLUSTER.consul
        "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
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
