entries:
  - Kind: service-defaults
    Name: web
    Protocol: http
    LocalRequestTimeoutMs: 3000
    RateLimits: { InstanceLevel: { RequestsPerSecond: 100, Routes: [{ PathPrefix: /login, RequestsPerSecond: 5 }] } }
  - Kind: jwt-provider
    Name: staff
    Issuer: staff
    Locations: [{ Header: { Name: x-token, Forward: true } }, { Cookie: { Name: token } }]
    Forwarding: { HeaderName: x-claims }
    JSONWebKeySet: { Remote: { URI: "https://127.0.0.1:$PORT1/keys", CacheDuration: 1m, JWKSCluster: { TLSCertificates: { TrustedCA: { Filename: $DIR/ca.pem } } } } }
  - { Kind: jwt-provider, Name: guests, JSONWebKeySet: { Remote: { URI: "http://127.0.0.1:$PORT1/keys", RetryPolicy: { NumRetries: 2 } } } }
  - Kind: service-intentions
    Name: web
    JWT: { Providers: [{ Name: staff }, { Name: guests }] }
    Sources:
      - { Name: "*", Action: deny }
      - Name: shop
        Permissions:
          - { Action: allow, HTTP: { Methods: [GET] }, JWT: { Providers: [{ Name: staff, VerifyClaims: [{ Path: [role], Value: admin }] }] } }
          - { Action: deny, HTTP: { PathPrefix: /admin, Header: [{ Name: Host, Suffix: .internal }] } }
proxy: { Kind: connect-proxy, Port: $PORT0, Proxy: { DestinationServiceName: web, LocalServicePort: 1 } }
