entries:
  - { Kind: proxy-defaults, Name: global, Config: { protocol: grpc }, AccessLogs: { Enabled: true, Type: file, Path: $DIR/access.log, TextFormat: "%DURATION%" } }
  - Kind: service-resolver
    Name: api
    Subsets: { v2: { Filter: Service.Meta.version == v2 } }
    LoadBalancer:
      Policy: ring_hash
      RingHashConfig: { MinimumRingSize: 64 }
      HashPolicies: [{ Field: cookie, FieldValue: user, CookieConfig: { TTL: 1m }, Terminal: true }, { SourceIP: true }]
  - { Kind: service-splitter, Name: api, Splits: [{ Weight: 99.5 }, { Weight: 0.5, ServiceSubset: v2, ResponseHeaders: { Add: { canary: "1" } } }] }
  - Kind: service-router
    Name: api
    Routes:
      - Match: { HTTP: { PathPrefix: /v2/, Methods: [GET, PUT], Header: [{ Name: x-old, Present: true, Invert: true }], QueryParam: [{ Name: id, Regex: "[0-9]+" }] } }
        Destination:
          ServiceSubset: v2
          PrefixRewrite: /
          RequestTimeout: 2.5s
          IdleTimeout: 1m
          NumRetries: 3
          RetryOnConnectFailure: true
          RetryOnStatusCodes: [503]
          RequestHeaders: { Set: { Host: other, x-from: "%DOWNSTREAM_REMOTE_ADDRESS%" }, Remove: [x-debug] }
instances:
  - { Service: api, Connect: { Native: true } }
  - { Service: api, Connect: { Native: true }, Meta: { version: v2 } }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    LocalServicePort: 1
    Upstreams: [{ DestinationName: api, LocalBindPort: $PORT1, Config: { fault_abort_percent: 0.1, mirror_service: shadow } }]
warnings:
  - "upstream api: the header Host cannot be changed"
