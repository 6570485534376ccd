Service: shop
Datacenter: dc1
Locality: null
Registration:
  ID: with-peer-sidecar-http
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: shop
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 1
    LocalServiceSocketPath: ""
    Mode: ""
    Config:
      protocol: http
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
  Service: shop
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/shop
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: http
  Config:
    protocol: http
  IsPermissive: false
  Intentions:
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: web
    SourcePeer: east
    DestinationNS: default
    DestinationName: shop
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
    DestinationName: shop
    SourceType: consul
    Action: deny
    Meta: {}
    Precedence: 8
    CreatedAt: ""
    UpdatedAt: ""
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults:
    Kind: service-defaults
    Name: shop
    Protocol: http
    TransparentProxy: {}
    MeshGateway: {}
    Expose: {}
  Peers:
  - PeerName: east
    TrustDomain: PEER.consul
    Datacenter: east
    RootPEMs:
    - -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
Mesh: null
ProxyDefaults: null
Upstreams: {}
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
