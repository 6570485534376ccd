entries:
  - { Kind: service-defaults, Name: shop, Protocol: http }
  - Kind: ingress-gateway
    Name: ingress-gateway
    Defaults: { MaxConnections: 50, PassiveHealthCheck: { MaxFailures: 3 } }
    Listeners:
      - { Port: $PORT1, Services: [{ Name: db, MaxConnections: 5 }] }
      - Port: $PORT2
        Protocol: http
        TLS: { Enabled: true, TLSMinVersion: TLSv1_2, CipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256] }
        Services: [{ Name: shop, Hosts: [shop.example, "*.shop.example"], ResponseHeaders: { Remove: [x-powered-by] } }]
instances:
  - { Service: shop, Connect: { Native: true } }
proxy: { Kind: ingress-gateway, Port: $PORT0, Proxy: { Config: { trust_forwarded_headers: true } } }
