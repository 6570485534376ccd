entries:
  - { Kind: service-resolver, Name: api, ConnectTimeout: 1s }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    Config:
      protocol: http
      envoy_local_cluster_json: '{"name": "own_app", "connectTimeout": "9s"}'
      envoy_public_listener_json: >
        {"@type": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "own_public",
        "address": {"socketAddress": {"address": "127.0.0.1", "portValue": $PORT0}},
        "filterChains": [{"filterChainMatch": {"sourceType": "EXTERNAL"}, "filters": [{"name": "http", "typedConfig": {
        "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
        "statPrefix": "own", "routeConfig": {}, "httpFilters": [{"name": "router", "typedConfig": {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}]}}]}],
        "defaultFilterChain": {"filters": [{"name": "tcp", "typedConfig": {
        "@type": "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy", "statPrefix": "own", "cluster": "own_app"}}]}}
    Upstreams:
      - DestinationName: db
        LocalBindPort: $PORT1
        Config:
          envoy_cluster_json: '{"name": "own_db", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}'
          envoy_listener_json: '{"adress": {}}'
      - { DestinationName: api, LocalBindPort: $PORT2, Config: { envoy_cluster_json: "{}" } }
warnings:
  - 'upstream db: envoy_listener_json is not a valid envoy.config.listener.v3.Listener: cannot decode message envoy.config.listener.v3.Listener from JSON: key "adress" is unknown'
  - "upstream api: envoy_cluster_json is ignored, because the service has a router, a splitter or a resolver"
