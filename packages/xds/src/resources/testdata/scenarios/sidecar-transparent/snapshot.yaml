Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-transparent
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: $PORT1
    LocalServiceSocketPath: ""
    Mode: transparent
    Config: null
    Upstreams:
    - DestinationType: ""
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: bank
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config: null
      MeshGateway:
        Mode: ""
    - DestinationType: ""
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: ledger
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config: null
      MeshGateway:
        Mode: ""
    - DestinationType: ""
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: orders
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config: null
      MeshGateway:
        Mode: ""
    - DestinationType: ""
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: shop
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config: null
      MeshGateway:
        Mode: ""
    - DestinationType: ""
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: web
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: 0
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config: null
      MeshGateway:
        Mode: ""
    MeshGateway:
      Mode: ""
    Expose:
      Checks: false
      Paths:
      - ListenerPort: $PORT3
        Path: /health
        LocalPathPort: $PORT1
        Protocol: ""
        ParsedFromCheck: false
    TransparentProxy:
      OutboundListenerPort: $PORT2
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
  service//bank:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: bank
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: tcp
      StartNode: resolver:bank.default.default.dc1
      Nodes:
        resolver:bank.default.default.dc1:
          Type: resolver
          Name: bank.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: bank.default.default.dc1
      Targets:
        bank.default.default.dc1:
          ConnectTimeout: 5s
          ID: bank.default.default.dc1
          Service: bank
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: bank.default.dc1.internal.CLUSTER.consul
          Name: bank.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      bank.default.default.dc1:
      - ID: node-3/egress
        Host: 127.0.1.4
        Port: 1
        Service: bank
        Datacenter: dc1
        Weight: 1
        ServerName: bank.default.dc1.internal.CLUSTER.consul
    Error: ""
  service//ledger:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: ledger
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: tcp
      StartNode: resolver:ledger.default.default.dc1
      Nodes:
        resolver:ledger.default.default.dc1:
          Type: resolver
          Name: ledger.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: ledger.default.default.dc1
      Targets:
        ledger.default.default.dc1:
          ConnectTimeout: 5s
          ID: ledger.default.default.dc1
          Service: ledger
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy:
            DialedDirectly: true
          SNI: ledger.default.dc1.internal.CLUSTER.consul
          Name: ledger.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.2
      ManualVirtualIPs: []
    Endpoints:
      ledger.default.default.dc1:
      - ID: node-1/ledger
        Host: 127.0.1.2
        Port: 1
        Service: ledger
        Datacenter: dc1
        Weight: 1
    Error: ""
  service//orders:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: orders
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: http
      StartNode: resolver:orders.default.default.dc1
      Nodes:
        resolver:orders.default.default.dc1:
          Type: resolver
          Name: orders.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: orders.default.default.dc1
      Targets:
        orders.default.default.dc1:
          ConnectTimeout: 5s
          ID: orders.default.default.dc1
          Service: orders
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: orders.default.dc1.internal.CLUSTER.consul
          Name: orders.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.3
      ManualVirtualIPs: []
    Endpoints:
      orders.default.default.dc1:
      - ID: node-0/orders
        Host: 127.0.1.1
        Port: 1
        Service: orders
        Datacenter: dc1
        Weight: 1
    Error: ""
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
      - 240.0.0.4
      ManualVirtualIPs: []
    Endpoints:
      shop.default.default.dc1:
      - ID: node-3/egress
        Host: 127.0.1.4
        Port: 1
        Service: shop
        Datacenter: dc1
        Weight: 1
        ServerName: shop.default.dc1.internal.CLUSTER.consul
    Error: ""
  service//web:
    Config: {}
    Mirror: ""
    Chain:
      ServiceName: web
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: tcp
      StartNode: resolver:web.default.default.dc1
      Nodes:
        resolver:web.default.default.dc1:
          Type: resolver
          Name: web.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: web.default.default.dc1
      Targets:
        web.default.default.dc1:
          ConnectTimeout: 5s
          ID: web.default.default.dc1
          Service: web
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: web.default.dc1.internal.CLUSTER.consul
          Name: web.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.5
      ManualVirtualIPs: []
    Endpoints:
      web.default.default.dc1:
      - ID: vm/sidecar-transparent
        Host: 127.0.0.1
        Port: $PORT0
        Service: web
        Datacenter: dc1
        Weight: 1
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted:
  - Upstream: service//bank
    IsDirect: false
    Addresses:
    - 240.0.0.1
  - Upstream: service//ledger
    IsDirect: false
    Addresses:
    - 240.0.0.2
  - Upstream: service//ledger
    IsDirect: true
    Addresses:
    - 127.0.1.2
  - Upstream: service//orders
    IsDirect: false
    Addresses:
    - 240.0.0.3
    - 192.0.2.10
  - Upstream: service//shop
    IsDirect: false
    Addresses:
    - 240.0.0.4
  - Upstream: service//web
    IsDirect: false
    Addresses:
    - 240.0.0.5
  InterceptedPorts: []
  Destinations:
  - Name: bank
    Destination:
      Addresses:
      - bank.test
      - 192.0.2.7
      Port: 443
  - Name: shop
    Destination:
      Addresses:
      - shop.test
      Port: 80
  TerminatedUpstreams: []
Denied:
  Services:
  - Name: secret
    IsHttp: false
    VirtualIP: 240.0.0.6
    ManualVirtualIPs: []
  Intentions:
  - ID: ""
    Description: ""
    SourceNS: default
    SourceName: web
    DestinationNS: default
    DestinationName: secret
    SourceType: consul
    Action: deny
    Meta: {}
    Precedence: 9
    CreatedAt: ""
    UpdatedAt: ""
