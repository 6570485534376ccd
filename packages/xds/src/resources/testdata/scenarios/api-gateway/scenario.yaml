entries:
  - { Kind: service-defaults, Name: shop, Protocol: http }
  - { Kind: service-defaults, Name: cart, Protocol: http, Meta: { lictor-fault-abort-percent: "1" } }
  - { Kind: service-router, Name: shop, Routes: [{ Match: { HTTP: { PathPrefix: /cart } }, Destination: { Service: cart } }] }
  - { Kind: file-system-certificate, Name: site, Certificate: $DIR/cert.pem, PrivateKey: $DIR/key.pem }
  - Kind: api-gateway
    Name: api-gateway
    Listeners:
      - { Name: https, Port: $PORT1, Protocol: http2, TLS: { Certificates: [{ Kind: file-system-certificate, Name: site }] } }
  - Kind: http-route
    Name: shop
    Parents: [{ Name: api-gateway }]
    Hostnames: [shop.example]
    Rules:
      - Matches: [{ Path: { Match: prefix, Value: /v2/ }, Method: GET }]
        Filters: { URLRewrite: { Path: / }, RetryFilter: { NumRetries: 2, RetryOn: [reset] }, TimeoutFilter: { RequestTimeout: 2s } }
        Services: [{ Name: shop, Weight: 3 }, { Name: cart, Filters: { Headers: [{ Set: { x-canary: "1" } }] } }]
  - { Kind: tcp-route, Name: db, Parents: [{ Name: api-gateway, SectionName: https }], Services: [{ Name: db }] }
instances:
  - { Service: shop, Connect: { Native: true } }
proxy: { Kind: api-gateway }
warnings:
  - "tcp-route/db: failed to bind route db to gateway api-gateway: listener https is not a tcp listener"
