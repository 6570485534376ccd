Service: ingress-gateway
Datacenter: dc1
Locality: null
Registration:
  ID: ingress-gateway
  Kind: ingress-gateway
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: ""
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 0
    LocalServiceSocketPath: ""
    Mode: ""
    Config:
      trust_forwarded_headers: true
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
  Service: ingress-gateway
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/ingress-gateway
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: tcp
  Config:
    trust_forwarded_headers: true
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
      limits:
        max_connections: 5
      passive_health_check:
        MaxFailures: 3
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
  service//shop:
    Config:
      limits:
        max_connections: 50
      passive_health_check:
        MaxFailures: 3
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
  Passthroughs: []
  Edge:
    Listeners:
    - Port: $PORT1
      Protocol: tcp
      TLS:
        TLSMinVersion: ""
        TLSMaxVersion: ""
        CipherSuites: []
      Certificates: []
      Service: db
      VirtualHosts: []
    - Port: $PORT2
      Protocol: http
      TLS:
        TLSMinVersion: TLSv1_2
        TLSMaxVersion: ""
        CipherSuites:
        - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
      Certificates:
      - Name: ""
        ServerNames: []
        Source:
          Kind: leaf
      Service: ""
      VirtualHosts:
      - Name: shop
        Domains:
        - shop.example
        - "*.shop.example"
        - shop.example:$PORT2
        - "*.shop.example:$PORT2"
        Rules:
        - Match: {}
          Backends:
          - Service: shop
            Weight: 1
            Filters:
              ResponseHeaders:
                Add: {}
                Set: {}
                Remove:
                - x-powered-by
    Problems: []
    Leaf:
      CertPEM: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
      Service: ingress-gateway
      ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/ingress-gateway
      PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
  Addresses:
  - Name: default
    Host: 127.0.0.1
    Port: $PORT0
  Problems: []
