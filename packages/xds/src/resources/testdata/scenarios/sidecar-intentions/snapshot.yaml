Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-intentions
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
    Config:
      protocol: http
      local_request_timeout_ms: 3000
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
  Service: web
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/web
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: http
  Config:
    protocol: http
    local_request_timeout_ms: 3000
  IsPermissive: false
  Intentions:
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: shop
    DestinationNS: default
    DestinationName: web
    SourceType: consul
    Permissions:
    - Action: allow
      HTTP:
        Methods:
        - GET
      JWT:
        Providers:
        - Name: staff
          VerifyClaims:
          - Path:
            - role
            Value: admin
    - Action: deny
      HTTP:
        PathPrefix: /admin
        Header:
        - Name: Host
          Suffix: .internal
    JWT:
      Providers:
      - Name: staff
      - Name: guests
    Meta: {}
    Precedence: 9
    CreatedAt: ""
    UpdatedAt: ""
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: "*"
    DestinationNS: default
    DestinationName: web
    SourceType: consul
    Action: deny
    JWT:
      Providers:
      - Name: staff
      - Name: guests
    Meta: {}
    Precedence: 8
    CreatedAt: ""
    UpdatedAt: ""
  DefaultAllow: true
  JwtProviders:
  - Kind: jwt-provider
    Name: staff
    JSONWebKeySet:
      Remote:
        URI: https://127.0.0.1:$PORT1/keys
        CacheDuration: 60000000000
        JWKSCluster:
          TLSCertificates:
            TrustedCA:
              Filename: $DIR/ca.pem
    Issuer: staff
    Locations:
    - Header:
        Name: x-token
        Forward: true
    - Cookie:
        Name: token
    Forwarding:
      HeaderName: x-claims
      PadForwardPayloadHeader: false
    ClockSkewSeconds: 30
  - Kind: jwt-provider
    Name: guests
    JSONWebKeySet:
      Remote:
        URI: http://127.0.0.1:$PORT1/keys
        RetryPolicy:
          NumRetries: 2
    ClockSkewSeconds: 30
  ServiceDefaults:
    Kind: service-defaults
    Name: web
    Protocol: http
    TransparentProxy: {}
    MeshGateway: {}
    Expose: {}
    LocalRequestTimeoutMs: 3000
    RateLimits:
      InstanceLevel:
        RequestsPerSecond: 100
        Routes:
        - PathPrefix: /login
          RequestsPerSecond: 5
Mesh: null
ProxyDefaults: null
Upstreams: {}
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
