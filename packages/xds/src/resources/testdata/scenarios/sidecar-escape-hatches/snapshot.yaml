Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-escape-hatches
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 0
    LocalServiceSocketPath: ""
    Mode: ""
    Config:
      protocol: http
      envoy_local_cluster_json: '{"name": "own_app", "connectTimeout": "9s"}'
      envoy_public_listener_json: |
        {"@type": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "own_public", "address": {"socketAddress": {"address": "127.0.0.1", "portValue": $PORT0}}, "filterChains": [{"filterChainMatch": {"sourceType": "EXTERNAL"}, "filters": [{"name": "http", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "statPrefix": "own", "routeConfig": {}, "httpFilters": [{"name": "router", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}]}}]}], "defaultFilterChain": {"filters": [{"name": "tcp", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy", "statPrefix": "own", "cluster": "own_app"}}]}}
    Upstreams:
    - DestinationType: service
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: db
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: $PORT1
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config:
        envoy_cluster_json: '{"name": "own_db", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}'
        envoy_listener_json: '{"adress": {}}'
      MeshGateway:
        Mode: ""
    - DestinationType: service
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: api
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: $PORT2
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config:
        envoy_cluster_json: "{}"
      MeshGateway:
        Mode: ""
    MeshGateway:
      Mode: ""
    Expose:
      Checks: false
      Paths: []
    TransparentProxy:
      OutboundListenerPort: 0
      DialedDirectly: false
    MutualTLSMode: ""
Roots:
  ActiveRootID: FINGERPRINT
  TrustDomain: CLUSTER.consul
  Roots:
  - ID: FINGERPRINT
    Name: Consul CA Primary Cert
    ExternalTrustDomain: CLUSTER
    RootCert: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
    IntermediateCerts: null
    Active: true
    PrivateKeyType: ec
    PrivateKeyBits: 256
Leaf:
  CertPEM: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
  Service: web
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/web
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: http
  Config:
    protocol: http
    envoy_local_cluster_json: '{"name": "own_app", "connectTimeout": "9s"}'
    envoy_public_listener_json: |
      {"@type": "type.googleapis.com/envoy.config.listener.v3.Listener", "name": "own_public", "address": {"socketAddress": {"address": "127.0.0.1", "portValue": $PORT0}}, "filterChains": [{"filterChainMatch": {"sourceType": "EXTERNAL"}, "filters": [{"name": "http", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "statPrefix": "own", "routeConfig": {}, "httpFilters": [{"name": "router", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}]}}]}], "defaultFilterChain": {"filters": [{"name": "tcp", "typedConfig": { "@type": "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy", "statPrefix": "own", "cluster": "own_app"}}]}}
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh: null
ProxyDefaults: null
Upstreams:
  service//db:
    Config:
      envoy_cluster_json: '{"name": "own_db", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}'
      envoy_listener_json: '{"adress": {}}'
    Mirror: ""
    Chain:
      ServiceName: db
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: tcp
      StartNode: resolver:db.default.default.dc1
      Nodes:
        resolver:db.default.default.dc1:
          Type: resolver
          Name: db.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: db.default.default.dc1
      Targets:
        db.default.default.dc1:
          ConnectTimeout: 5s
          ID: db.default.default.dc1
          Service: db
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: db.default.dc1.internal.CLUSTER.consul
          Name: db.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs: null
      ManualVirtualIPs: null
    Endpoints:
      db.default.default.dc1: []
    Error: ""
  service//api:
    Config:
      envoy_cluster_json: "{}"
    Mirror: ""
    Chain:
      ServiceName: api
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: tcp
      StartNode: resolver:api.default.default.dc1
      Nodes:
        resolver:api.default.default.dc1:
          Type: resolver
          Name: api.default.default.dc1
          Resolver:
            ConnectTimeout: 1s
            Target: api.default.default.dc1
      Targets:
        api.default.default.dc1:
          ConnectTimeout: 1s
          ID: api.default.default.dc1
          Service: api
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: api.default.dc1.internal.CLUSTER.consul
          Name: api.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      api.default.default.dc1: []
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
