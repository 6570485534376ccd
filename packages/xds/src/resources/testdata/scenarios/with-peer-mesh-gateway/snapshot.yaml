Service: with-peer-mesh-gateway
Datacenter: dc1
Locality: null
Registration:
  ID: with-peer-mesh-gateway
  Kind: mesh-gateway
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: ""
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 0
    LocalServiceSocketPath: ""
    Mode: ""
    Config: null
    Upstreams: []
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
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
  ServiceURI: spiffe://CLUSTER.consul/gateway/mesh/dc/dc1
Inbound:
  Protocol: tcp
  Config: {}
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh: null
ProxyDefaults: null
Upstreams:
  service//shop:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: shop
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: http
      StartNode: resolver:shop.default.default.dc1
      Nodes:
        resolver:shop.default.default.dc1:
          Type: resolver
          Name: shop.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: shop.default.default.dc1
      Targets:
        shop.default.default.dc1:
          ConnectTimeout: 5s
          ID: shop.default.default.dc1
          Service: shop
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: shop.default.dc1.internal.CLUSTER.consul
          Name: shop.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      shop.default.default.dc1:
      - ID: node-0/shop
        Host: 127.0.1.1
        Port: 1
        Service: shop
        Datacenter: dc1
        Weight: 1
    Error: ""
Gateway:
  Terminated: []
  Passthroughs:
  - ServerName: consul.default.dc1.internal.CLUSTER.consul
    Endpoints: []
  - ServerName: ledger.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-1/ledger
      Host: 127.0.1.2
      Port: 1
      Service: ledger
      Datacenter: dc1
      Weight: 1
  - ServerName: shop.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-0/shop
      Host: 127.0.1.1
      Port: 1
      Service: shop
      Datacenter: dc1
      Weight: 1
  - ServerName: "*.dc2.internal.CLUSTER.consul"
    Endpoints: []
    IsRemote: true
  - ServerName: api.default.default.west.external.PEER.consul
    Endpoints:
    - ID: 127.0.2.1:1
      Host: 127.0.2.1
      Port: 1
      Service: ""
      Datacenter: ""
      Weight: 1
    IsRemote: true
  - ServerName: db.default.default.west.external.PEER.consul
    Endpoints:
    - ID: 127.0.2.1:1
      Host: 127.0.2.1
      Port: 1
      Service: ""
      Datacenter: ""
      Weight: 1
    IsRemote: true
  - ServerName: ledger.default.default.east.external.CLUSTER.consul
    Endpoints:
    - ID: node-1/ledger
      Host: 127.0.1.2
      Port: 1
      Service: ledger
      Datacenter: dc1
      Weight: 1
    Name: exported~ledger.default.dc1.internal.CLUSTER.consul
    ConnectTimeoutMs: 5000
  Exports:
  - Service: shop
    Upstream: service//shop
    ServerNames:
    - shop.default.default.east.external.CLUSTER.consul
    Peers:
    - PeerName: east
      TrustDomain: PEER.consul
      Datacenter: east
      RootPEMs:
      - -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
  Addresses:
  - Name: default
    Host: 127.0.0.1
    Port: $PORT0
  Problems: []
