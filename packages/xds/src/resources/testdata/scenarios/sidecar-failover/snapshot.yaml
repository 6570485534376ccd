Service: web
Datacenter: dc1
Locality:
  Region: north
  Zone: a
Registration:
  ID: sidecar-failover
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 1
    LocalServiceSocketPath: ""
    Mode: ""
    Config: null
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
  Config: {}
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh: null
ProxyDefaults: null
Upstreams:
  service//db:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: db
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: tcp
      StartNode: resolver:db.default.default.dc1
      Nodes:
        resolver:db.default.default.dc1:
          Type: resolver
          Name: db.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Target: db.default.default.dc1
            Failover:
              Targets:
              - db.default.default.dc2
      Targets:
        db.default.default.dc1:
          ConnectTimeout: 5s
          ID: db.default.default.dc1
          Service: db
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway:
            Mode: remote
          Subset: {}
          TransparentProxy: {}
          SNI: db.default.dc1.internal.CLUSTER.consul
          Name: db.default.dc1.internal.CLUSTER.consul
          PrioritizeByLocality:
            Mode: failover
        db.default.default.dc2:
          ConnectTimeout: 5s
          ID: db.default.default.dc2
          Service: db
          Namespace: default
          Partition: default
          Datacenter: dc2
          MeshGateway:
            Mode: remote
          Subset: {}
          TransparentProxy: {}
          SNI: db.default.dc2.internal.CLUSTER.consul
          Name: db.default.dc2.internal.CLUSTER.consul
          PrioritizeByLocality:
            Mode: failover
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
        Weight: 1
        Locality:
          Region: south
          Zone: ""
      - ID: node-1/db
        Host: 127.0.1.2
        Port: 1
        Service: db
        Datacenter: dc1
        Weight: 1
        Locality:
          Region: north
          Zone: a
      db.default.default.dc2:
      - ID: node-3/gateway
        Host: 127.0.2.1
        Port: 2
        Service: db
        Datacenter: dc2
        Weight: 1
        ServerName: db.default.dc2.internal.CLUSTER.consul
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
