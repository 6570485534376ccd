Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-routes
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
      protocol: grpc
    Upstreams:
    - DestinationType: service
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: api
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: $PORT1
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config:
        protocol: grpc
        fault_abort_percent: 0.1
        mirror_service: shadow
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
    AccessLogs:
      Enabled: true
      DisableListenerLogs: false
      Type: file
      Path: $DIR/access.log
      JSONFormat: ""
      TextFormat: "%DURATION%"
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
  Protocol: grpc
  Config:
    protocol: grpc
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh: null
ProxyDefaults:
  Kind: proxy-defaults
  Name: global
  Config:
    protocol: grpc
  TransparentProxy: {}
  MeshGateway: {}
  Expose: {}
  AccessLogs:
    Enabled: true
    Type: file
    Path: $DIR/access.log
    TextFormat: "%DURATION%"
Upstreams:
  service//api:
    Config:
      protocol: grpc
      fault_abort_percent: 0.1
      mirror_service: shadow
    Mirror: service//shadow
    Chain:
      ServiceName: api
      Namespace: default
      Partition: default
      Datacenter: dc1
      Protocol: grpc
      StartNode: router:api.default.default
      Nodes:
        resolver:api.default.default.dc1:
          Type: resolver
          Name: api.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Target: api.default.default.dc1
          LoadBalancer:
            Policy: ring_hash
            RingHashConfig:
              MinimumRingSize: 64
            HashPolicies:
            - Field: cookie
              FieldValue: user
              CookieConfig:
                TTL: 60000000000
              Terminal: true
            - SourceIP: true
        resolver:v2.api.default.default.dc1:
          Type: resolver
          Name: v2.api.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Target: v2.api.default.default.dc1
          LoadBalancer:
            Policy: ring_hash
            RingHashConfig:
              MinimumRingSize: 64
            HashPolicies:
            - Field: cookie
              FieldValue: user
              CookieConfig:
                TTL: 60000000000
              Terminal: true
            - SourceIP: true
        router:api.default.default:
          Type: router
          Name: api.default.default
          Routes:
          - Definition:
              Match:
                HTTP:
                  PathPrefix: /v2/
                  Header:
                  - Name: x-old
                    Present: true
                    Invert: true
                  QueryParam:
                  - Name: id
                    Regex: "[0-9]+"
                  Methods:
                  - GET
                  - PUT
              Destination:
                ServiceSubset: v2
                PrefixRewrite: /
                RequestTimeout: 2.5s
                IdleTimeout: 1m0s
                NumRetries: 3
                RetryOnConnectFailure: true
                RetryOnStatusCodes:
                - 503
                RequestHeaders:
                  Set:
                    Host: other
                    x-from: "%DOWNSTREAM_REMOTE_ADDRESS%"
                  Remove:
                  - x-debug
            NextNode: resolver:v2.api.default.default.dc1
          - Definition:
              Match:
                HTTP:
                  PathPrefix: /
              Destination:
                Service: api
                Namespace: default
                Partition: default
            NextNode: splitter:api.default.default
        splitter:api.default.default:
          Type: splitter
          Name: api.default.default
          Splits:
          - Definition:
              Weight: 99.5
            Weight: 99.5
            NextNode: resolver:api.default.default.dc1
          - Definition:
              Weight: 0.5
              ServiceSubset: v2
              ResponseHeaders:
                Add:
                  canary: "1"
            Weight: 0.5
            NextNode: resolver:v2.api.default.default.dc1
          LoadBalancer:
            Policy: ring_hash
            RingHashConfig:
              MinimumRingSize: 64
            HashPolicies:
            - Field: cookie
              FieldValue: user
              CookieConfig:
                TTL: 60000000000
              Terminal: true
            - SourceIP: true
      Targets:
        api.default.default.dc1:
          ConnectTimeout: 5s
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
        v2.api.default.default.dc1:
          ConnectTimeout: 5s
          ID: v2.api.default.default.dc1
          Service: api
          ServiceSubset: v2
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset:
            Filter: Service.Meta.version == v2
          TransparentProxy: {}
          SNI: v2.api.default.dc1.internal.CLUSTER.consul
          Name: v2.api.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      api.default.default.dc1:
      - ID: node-0/api
        Host: 127.0.1.1
        Port: 1
        Service: api
        Datacenter: dc1
        Weight: 1
      - ID: node-1/api
        Host: 127.0.1.2
        Port: 1
        Service: api
        Datacenter: dc1
        Weight: 1
      v2.api.default.default.dc1:
      - ID: node-1/api
        Host: 127.0.1.2
        Port: 1
        Service: api
        Datacenter: dc1
        Weight: 1
    Error: ""
  service//shadow:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: shadow
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: grpc
      StartNode: resolver:shadow.default.default.dc1
      Nodes:
        resolver:shadow.default.default.dc1:
          Type: resolver
          Name: shadow.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: shadow.default.default.dc1
      Targets:
        shadow.default.default.dc1:
          ConnectTimeout: 5s
          ID: shadow.default.default.dc1
          Service: shadow
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: shadow.default.dc1.internal.CLUSTER.consul
          Name: shadow.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs: null
      ManualVirtualIPs: null
    Endpoints:
      shadow.default.default.dc1: []
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
