entries:
  - { Kind: service-intentions, Name: web, Sources: [{ Name: a.b, Action: deny }] }
  - Kind: mesh
    TLS:
      Incoming: { TLSMinVersion: TLSv1_3, ECDHCurves: [X25519MLKEM768, X25519] }
      Outgoing:
        TLSMinVersion: TLSv1_2
        CipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_RSA_WITH_AES_256_CBC_SHA]
instances:
  - { Service: db, Connect: { Native: true }, Weights: { Passing: 3, Warning: 1 } }
queries:
  - { Name: nearest-db, Service: { Service: db } }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    LocalServiceSocketPath: $DIR/app.sock
    Config: { max_inbound_connections: 50, balance_inbound_connections: exact_balance, local_connect_timeout_ms: soon }
    Upstreams:
      - { DestinationName: db, LocalBindPort: $PORT1, Config: { connect_timeout_ms: 1500, limits: { max_connections: 3 } } }
      - { DestinationName: nearest-db, DestinationType: prepared_query, LocalBindSocketPath: $DIR/db.sock, LocalBindSocketMode: "0640" }
warnings:
  - local_connect_timeout_ms must be a whole number, not "soon"
