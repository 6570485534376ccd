proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    LocalServicePort: 8080
    Upstreams: [{ DestinationName: authz, LocalBindPort: $PORT1 }]
    Expose: { Paths: [{ Path: /metrics, ListenerPort: $PORT2, LocalPathPort: 9090, Protocol: http2 }] }
entries:
- { Kind: service-defaults, Name: authz, Protocol: grpc }
- Kind: service-defaults
  Name: web
  Protocol: http
  EnvoyExtensions:
  - Name: builtin/lua
    Arguments: { Listener: outbound, Script: "function envoy_on_request(request) end" }
  - Name: builtin/ext-authz
    Required: true
    Arguments:
      InsertOptions: { Location: First }
      Config:
        GrpcService: { Target: { Service: { Name: authz }, Timeout: 2s }, Authority: authz, InitialMetadata: [{ Key: tenant, Value: blue }] }
        WithRequestBody: { MaxRequestBytes: 1024, AllowPartialMessage: true }
        StatusOnError: 503
  - Name: builtin/property-override
    Arguments:
      Patches:
      - ResourceFilter: { ResourceType: cluster-load-assignment, TrafficDirection: outbound }
        Op: add
        Path: /policy/overprovisioning_factor
        Value: 120
      - ResourceFilter: { ResourceType: listener, TrafficDirection: outbound, Services: [{ Name: authz }] }
        Op: add
        Path: /per_connection_buffer_limit_bytes
        Value: 32768
