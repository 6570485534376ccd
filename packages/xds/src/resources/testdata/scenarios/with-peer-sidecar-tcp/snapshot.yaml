Service: ledger
Datacenter: dc1
Locality: null
Registration:
  ID: with-peer-sidecar-tcp
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: ledger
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
      DestinationPeer: east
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
    - DestinationType: service
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: east
      DestinationName: api
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: $PORT2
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
  Service: ledger
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/ledger
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: tcp
  Config: {}
  IsPermissive: false
  Intentions:
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: web
    SourcePeer: east
    DestinationNS: default
    DestinationName: ledger
    SourceType: consul
    Action: allow
    Meta: {}
    Precedence: 9
    CreatedAt: ""
    UpdatedAt: ""
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: "*"
    SourcePeer: east
    DestinationNS: default
    DestinationName: ledger
    SourceType: consul
    Action: deny
    Meta: {}
    Precedence: 8
    CreatedAt: ""
    UpdatedAt: ""
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
  Peers:
  - PeerName: east
    TrustDomain: PEER.consul
    Datacenter: east
    RootPEMs:
    - -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
Mesh: null
ProxyDefaults: null
Upstreams:
  peer/east/db:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: db
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: tcp
      StartNode: resolver:db.default.default.external.east
      Nodes:
        resolver:db.default.default.external.east:
          Type: resolver
          Name: db.default.default.external.east
          Resolver:
            ConnectTimeout: 5s
            Target: db.default.default.external.east
      Targets:
        db.default.default.external.east:
          ConnectTimeout: 5s
          ID: db.default.default.external.east
          Service: db
          Namespace: default
          Partition: default
          Peer: east
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: null
    Endpoints:
      db.default.default.external.east:
      - ID: n/db-sidecar-proxy-gateway
        Host: 127.0.2.1
        Port: 1
        Service: db
        Datacenter: east
        Weight: 1
        ServerName: db.default.default.west.external.PEER.consul
        Import:
          TrustDomain: PEER.consul
          Identities:
          - db
    Imports:
      db.default.default.external.east:
        Service: db
        TrustBundle:
          PeerName: east
          TrustDomain: PEER.consul
          Datacenter: east
          RootPEMs:
          - -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
        Protocol: tcp
        SNI: db.default.default.west.external.PEER.consul
        Identities:
        - db
        VirtualIP: 240.0.0.1
    Error: ""
  peer/east/api:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: api
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: http
      StartNode: resolver:api.default.default.external.east
      Nodes:
        resolver:api.default.default.external.east:
          Type: resolver
          Name: api.default.default.external.east
          Resolver:
            ConnectTimeout: 5s
            Target: api.default.default.external.east
      Targets:
        api.default.default.external.east:
          ConnectTimeout: 5s
          ID: api.default.default.external.east
          Service: api
          Namespace: default
          Partition: default
          Peer: east
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
      AutoVirtualIPs:
      - 240.0.0.2
      ManualVirtualIPs: null
    Endpoints:
      api.default.default.external.east:
      - ID: n/api-sidecar-proxy-gateway
        Host: 127.0.2.1
        Port: 1
        Service: api
        Datacenter: east
        Weight: 1
        ServerName: api.default.default.west.external.PEER.consul
        Import:
          TrustDomain: PEER.consul
          Identities:
          - api
    Imports:
      api.default.default.external.east:
        Service: api
        TrustBundle:
          PeerName: east
          TrustDomain: PEER.consul
          Datacenter: east
          RootPEMs:
          - -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
        Protocol: http
        SNI: api.default.default.west.external.PEER.consul
        Identities:
        - api
        VirtualIP: 240.0.0.2
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
