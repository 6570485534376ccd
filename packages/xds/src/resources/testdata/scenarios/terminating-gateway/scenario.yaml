entries:
  - { Kind: service-defaults, Name: payments, Protocol: http2 }
  - Kind: service-resolver
    Name: payments
    RequestTimeout: 4s
    LoadBalancer: { Policy: maglev, HashPolicies: [{ Field: cookie, FieldValue: user, CookieConfig: { TTL: 1m } }] }
  - Kind: terminating-gateway
    Name: terminating-gateway
    Services: [{ Name: db }, { Name: payments, CAFile: $DIR/ca.pem, CertFile: $DIR/cert.pem, KeyFile: $DIR/key.pem, SNI: payments.example }]
instances:
  - { Service: db }
  - { Service: payments, Address: localhost }
proxy: { Kind: terminating-gateway, Port: $PORT0 }
