Service: terminating-gateway
Datacenter: dc1
Locality: null
Registration:
  ID: terminating-gateway
  Kind: terminating-gateway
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
  Service: terminating-gateway
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/terminating-gateway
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
Upstreams: {}
Gateway:
  Terminated:
  - ServerName: db.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-0/db
      Host: 127.0.1.1
      Port: 1
      Service: db
      Datacenter: dc1
      Weight: 1
    Service: db
    Leaf:
      CertPEM: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
      Service: db
      ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/db
      PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
    Inbound:
      Protocol: tcp
      Config: {}
      IsPermissive: false
      Intentions: []
      DefaultAllow: true
      JwtProviders: []
      ServiceDefaults: null
    Link:
      Gateway:
        Name: terminating-gateway
      Service:
        Name: db
      GatewayKind: terminating-gateway
      ServiceKind: service
      AutoHostRewrite: true
  - ServerName: payments.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-1/payments
      Host: localhost
      Port: 1
      Service: payments
      Datacenter: dc1
      Weight: 1
    LoadBalancer:
      Policy: maglev
      HashPolicies:
      - Field: cookie
        FieldValue: user
        CookieConfig:
          TTL: 60000000000
    RequestTimeoutMs: 4000
    Service: payments
    Leaf:
      CertPEM: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
      Service: payments
      ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/payments
      PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
    Inbound:
      Protocol: http2
      Config:
        protocol: http2
      IsPermissive: false
      Intentions: []
      DefaultAllow: true
      JwtProviders: []
      ServiceDefaults:
        Kind: service-defaults
        Name: payments
        Protocol: http2
        TransparentProxy: {}
        MeshGateway: {}
        Expose: {}
    Link:
      Gateway:
        Name: terminating-gateway
      Service:
        Name: payments
      GatewayKind: terminating-gateway
      CAFile: $DIR/ca.pem
      CertFile: $DIR/cert.pem
      KeyFile: $DIR/key.pem
      SNI: payments.example
      ServiceKind: service
      AutoHostRewrite: true
  Passthroughs: []
  Addresses:
  - Name: default
    Host: 127.0.0.1
    Port: $PORT0
  Problems: []
