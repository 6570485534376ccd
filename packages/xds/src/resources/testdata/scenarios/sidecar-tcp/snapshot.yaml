Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-tcp
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 0
    LocalServiceSocketPath: $DIR/app.sock
    Mode: ""
    Config:
      max_inbound_connections: 50
      balance_inbound_connections: exact_balance
      local_connect_timeout_ms: soon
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
        connect_timeout_ms: 1500
        limits:
          max_connections: 3
      MeshGateway:
        Mode: ""
    - DestinationType: prepared_query
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: nearest-db
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: $DIR/db.sock
      LocalBindSocketMode: "0640"
      Config: null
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
  Protocol: tcp
  Config:
    max_inbound_connections: 50
    balance_inbound_connections: exact_balance
    local_connect_timeout_ms: soon
  IsPermissive: false
  Intentions:
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: a.b
    DestinationNS: default
    DestinationName: web
    SourceType: consul
    Action: deny
    Meta: {}
    Precedence: 9
    CreatedAt: ""
    UpdatedAt: ""
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh:
  Kind: mesh
  TransparentProxy:
    MeshDestinationsOnly: false
  TLS:
    Incoming:
      TLSMinVersion: TLSv1_3
      ECDHCurves:
      - X25519MLKEM768
      - X25519
    Outgoing:
      TLSMinVersion: TLSv1_2
      CipherSuites:
      - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
      - TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256
      - TLS_RSA_WITH_AES_256_CBC_SHA
  Name: mesh
ProxyDefaults: null
Upstreams:
  service//db:
    Config:
      connect_timeout_ms: 1500
      limits:
        max_connections: 3
    Mirror: ""
    Chain:
      ServiceName: db
      Namespace: default
      Partition: default
      Datacenter: dc1
      CustomizationHash: 24bc9c2e
      Default: true
      Protocol: tcp
      StartNode: resolver:db.default.default.dc1
      Nodes:
        resolver:db.default.default.dc1:
          Type: resolver
          Name: db.default.default.dc1
          Resolver:
            ConnectTimeout: 1.5s
            Default: true
            Target: db.default.default.dc1
      Targets:
        db.default.default.dc1:
          ConnectTimeout: 1.5s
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
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      db.default.default.dc1:
      - ID: node-0/db
        Host: 127.0.1.1
        Port: 1
        Service: db
        Datacenter: dc1
        Weight: 3
    Error: ""
  query//nearest-db:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: nearest-db
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: tcp
      StartNode: resolver:nearest-db.default.default.dc1
      Nodes:
        resolver:nearest-db.default.default.dc1:
          Type: resolver
          Name: nearest-db.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: nearest-db.default.default.dc1
      Targets:
        nearest-db.default.default.dc1:
          ConnectTimeout: 5s
          ID: nearest-db.default.default.dc1
          Service: nearest-db
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: nearest-db.default.dc1.internal.CLUSTER.consul
          Name: nearest-db.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs: null
      ManualVirtualIPs: null
    Endpoints:
      nearest-db.default.default.dc1:
      - ID: node-0/db
        Host: 127.0.1.1
        Port: 1
        Service: db
        Datacenter: dc1
        Weight: 3
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
