Service: api-gateway
Datacenter: dc1
Locality: null
Registration:
  ID: api-gateway
  Kind: api-gateway
  Address: 127.0.0.1
  Port: 0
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
  Service: api-gateway
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/api-gateway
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
  service//shop:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: shop
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: http
      StartNode: router:shop.default.default
      Nodes:
        resolver:cart.default.default.dc1:
          Type: resolver
          Name: cart.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: cart.default.default.dc1
        resolver:shop.default.default.dc1:
          Type: resolver
          Name: shop.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: shop.default.default.dc1
        router:shop.default.default:
          Type: router
          Name: shop.default.default
          Routes:
          - Definition:
              Match:
                HTTP:
                  PathPrefix: /cart
              Destination:
                Service: cart
            NextNode: resolver:cart.default.default.dc1
          - Definition:
              Match:
                HTTP:
                  PathPrefix: /
              Destination:
                Service: shop
                Namespace: default
                Partition: default
            NextNode: resolver:shop.default.default.dc1
      Targets:
        cart.default.default.dc1:
          ConnectTimeout: 5s
          ID: cart.default.default.dc1
          Service: cart
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: cart.default.dc1.internal.CLUSTER.consul
          Name: cart.default.dc1.internal.CLUSTER.consul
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
      cart.default.default.dc1: []
      shop.default.default.dc1:
      - ID: node-0/shop
        Host: 127.0.1.1
        Port: 1
        Service: shop
        Datacenter: dc1
        Weight: 1
    Error: ""
  service//cart:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: cart
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: http
      ServiceMeta:
        lictor-fault-abort-percent: "1"
      StartNode: resolver:cart.default.default.dc1
      Nodes:
        resolver:cart.default.default.dc1:
          Type: resolver
          Name: cart.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: cart.default.default.dc1
      Targets:
        cart.default.default.dc1:
          ConnectTimeout: 5s
          ID: cart.default.default.dc1
          Service: cart
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: cart.default.dc1.internal.CLUSTER.consul
          Name: cart.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.2
      ManualVirtualIPs: []
    Endpoints:
      cart.default.default.dc1: []
    Error: ""
Gateway:
  Terminated: []
  Passthroughs: []
  Edge:
    Listeners:
    - Port: $PORT1
      Protocol: http2
      TLS:
        TLSMinVersion: ""
        TLSMaxVersion: ""
        CipherSuites: []
      Certificates:
      - Name: site
        ServerNames: []
        Source:
          Kind: file
          Certificate: $DIR/cert.pem
          PrivateKey: $DIR/key.pem
      Service: ""
      VirtualHosts:
      - Name: shop.example
        Domains:
        - shop.example
        - shop.example:$PORT1
        Rules:
        - Match:
            PathPrefix: /v2/
            Methods:
            - GET
          Backends:
          - Service: shop
            Weight: 3
            Filters:
              PrefixRewrite: /
              NumRetries: 2
              RetryOn:
              - reset
              RetryOnStatusCodes: []
              RetryOnConnectFailure: false
              RequestTimeout: 2s
          - Service: cart
            Weight: 1
            Filters:
              PrefixRewrite: /
              NumRetries: 2
              RetryOn:
              - reset
              RetryOnStatusCodes: []
              RetryOnConnectFailure: false
              RequestTimeout: 2s
              RequestHeaders:
                Add: {}
                Set:
                  x-canary: "1"
                Remove: []
      IgnoresHostPort: true
    Problems:
    - "tcp-route/db: failed to bind route db to gateway api-gateway: listener https is not a tcp listener"
    Leaf:
      CertPEM: -----BEGIN CERTIFICATE----- -----END CERTIFICATE-----
      Service: api-gateway
      ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/api-gateway
      PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
  Addresses:
  - Name: default
    Host: 127.0.0.1
    Port: 0
  Problems: []
