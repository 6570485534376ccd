Service: mesh-gateway
Datacenter: dc1
Locality: null
Registration:
  ID: mesh-gateway
  Kind: mesh-gateway
  Address: 127.0.0.1
  Port: $PORT0
  Proxy:
    DestinationServiceName: ""
    DestinationServiceID: ""
    LocalServiceAddress: ""
    LocalServicePort: 0
    LocalServiceSocketPath: ""
    Mode: ""
    Config:
      envoy_gateway_remote_tcp_enable_keepalive: true
      envoy_gateway_remote_tcp_keepalive_time: 60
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
  Service: mesh-gateway
  ServiceURI: spiffe://CLUSTER.consul/ns/default/dc/dc1/svc/mesh-gateway
  PrivateKeyPEM: -----BEGIN EC PRIVATE KEY----- -----END EC PRIVATE KEY-----
Inbound:
  Protocol: tcp
  Config:
    envoy_gateway_remote_tcp_enable_keepalive: true
    envoy_gateway_remote_tcp_keepalive_time: 60
  IsPermissive: false
  Intentions: []
  DefaultAllow: true
  JwtProviders: []
  ServiceDefaults: null
Mesh: null
ProxyDefaults: null
Upstreams: {}
Gateway:
  Terminated: []
  Passthroughs:
  - ServerName: billing.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-0/Billing
      Host: 127.0.1.1
      Port: 1
      Service: Billing
      Datacenter: dc1
      Weight: 1
    - ID: node-1/Billing
      Host: 127.0.1.2
      Port: 1
      Service: Billing
      Datacenter: dc1
      Weight: 1
    LoadBalancer:
      Policy: random
    ConnectTimeoutMs: 2000
  - ServerName: v2.billing.default.dc1.internal.CLUSTER.consul
    Endpoints:
    - ID: node-1/Billing
      Host: 127.0.1.2
      Port: 1
      Service: Billing
      Datacenter: dc1
      Weight: 1
    LoadBalancer:
      Policy: random
    ConnectTimeoutMs: 2000
  - ServerName: consul.default.dc1.internal.CLUSTER.consul
    Endpoints: []
  - ServerName: "*.dc2.internal.CLUSTER.consul"
    Endpoints:
    - ID: node-2/gateway
      Host: localhost
      Port: 2
      Service: gateway
      Datacenter: dc2
      Weight: 1
    IsRemote: true
  Exports: []
  Addresses:
  - Name: default
    Host: 127.0.0.1
    Port: $PORT0
  Problems: []
