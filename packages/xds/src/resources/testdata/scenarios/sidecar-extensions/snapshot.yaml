Service: web
Datacenter: dc1
Locality: null
Registration:
  ID: sidecar-extensions
  Kind: connect-proxy
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 8080
    LocalServiceSocketPath: ""
    Mode: ""
    Config:
      protocol: http
    Upstreams:
    - DestinationType: service
      DestinationPartition: ""
      DestinationNamespace: ""
      DestinationPeer: ""
      DestinationName: authz
      DestinationPort: ""
      Datacenter: ""
      LocalBindAddress: ""
      LocalBindPort: $PORT1
      LocalBindSocketPath: ""
      LocalBindSocketMode: ""
      Config:
        protocol: grpc
      MeshGateway:
        Mode: ""
    MeshGateway:
      Mode: ""
    Expose:
      Checks: false
      Paths:
      - ListenerPort: $PORT2
        Path: /metrics
        LocalPathPort: 9090
        Protocol: http2
        ParsedFromCheck: false
    TransparentProxy:
      OutboundListenerPort: 0
      DialedDirectly: false
    MutualTLSMode: ""
    EnvoyExtensions:
    - Name: builtin/lua
      Required: false
      Arguments:
        Listener: outbound
        Script: function envoy_on_request(request) end
      ConsulVersion: ""
      EnvoyVersion: ""
    - Name: builtin/ext-authz
      Required: true
      Arguments:
        InsertOptions:
          Location: First
        Config:
          GrpcService:
            Target:
              Service:
                Name: authz
              Timeout: 2s
            Authority: authz
            InitialMetadata:
            - Key: tenant
              Value: blue
          WithRequestBody:
            MaxRequestBytes: 1024
            AllowPartialMessage: true
          StatusOnError: 503
      ConsulVersion: ""
      EnvoyVersion: ""
    - Name: builtin/property-override
      Required: false
      Arguments:
        Patches:
        - ResourceFilter:
            ResourceType: cluster-load-assignment
            TrafficDirection: outbound
          Op: add
          Path: /policy/overprovisioning_factor
          Value: 120
        - ResourceFilter:
            ResourceType: listener
            TrafficDirection: outbound
            Services:
            - Name: authz
          Op: add
          Path: /per_connection_buffer_limit_bytes
          Value: 32768
      ConsulVersion: ""
      EnvoyVersion: ""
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
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults:
    Kind: service-defaults
    Name: web
    Protocol: http
    TransparentProxy: {}
    MeshGateway: {}
    Expose: {}
    EnvoyExtensions:
    - Name: builtin/lua
      Required: false
      Arguments:
        Listener: outbound
        Script: function envoy_on_request(request) end
      ConsulVersion: ""
      EnvoyVersion: ""
    - Name: builtin/ext-authz
      Required: true
      Arguments:
        InsertOptions:
          Location: First
        Config:
          GrpcService:
            Target:
              Service:
                Name: authz
              Timeout: 2s
            Authority: authz
            InitialMetadata:
            - Key: tenant
              Value: blue
          WithRequestBody:
            MaxRequestBytes: 1024
            AllowPartialMessage: true
          StatusOnError: 503
      ConsulVersion: ""
      EnvoyVersion: ""
    - Name: builtin/property-override
      Required: false
      Arguments:
        Patches:
        - ResourceFilter:
            ResourceType: cluster-load-assignment
            TrafficDirection: outbound
          Op: add
          Path: /policy/overprovisioning_factor
          Value: 120
        - ResourceFilter:
            ResourceType: listener
            TrafficDirection: outbound
            Services:
            - Name: authz
          Op: add
          Path: /per_connection_buffer_limit_bytes
          Value: 32768
      ConsulVersion: ""
      EnvoyVersion: ""
Mesh: null
ProxyDefaults: null
Upstreams:
  service//authz:
    Config:
      protocol: grpc
    Mirror: ""
    Chain:
      ServiceName: authz
      Namespace: default
      Partition: default
      Datacenter: dc1
      Default: true
      Protocol: grpc
      StartNode: resolver:authz.default.default.dc1
      Nodes:
        resolver:authz.default.default.dc1:
          Type: resolver
          Name: authz.default.default.dc1
          Resolver:
            ConnectTimeout: 5s
            Default: true
            Target: authz.default.default.dc1
      Targets:
        authz.default.default.dc1:
          ConnectTimeout: 5s
          ID: authz.default.default.dc1
          Service: authz
          Namespace: default
          Partition: default
          Datacenter: dc1
          MeshGateway: {}
          Subset: {}
          TransparentProxy: {}
          SNI: authz.default.dc1.internal.CLUSTER.consul
          Name: authz.default.dc1.internal.CLUSTER.consul
      AutoVirtualIPs:
      - 240.0.0.1
      ManualVirtualIPs: []
    Endpoints:
      authz.default.default.dc1: []
    Error: ""
Sidecar:
  ExposedChecks: []
  AgentAddress: 127.0.0.1
  Intercepted: []
  Destinations: []
  TerminatedUpstreams: []
