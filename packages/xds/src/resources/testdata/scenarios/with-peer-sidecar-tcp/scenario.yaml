hasPeer: true
entries:
  - { Kind: exported-services, Name: default, Services: [{ Name: ledger, Consumers: [{ Peer: east }] }] }
  - { Kind: service-intentions, Name: ledger, Sources: [{ Name: web, Peer: east, Action: allow }, { Name: '*', Peer: east, Action: deny }] }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: ledger
    LocalServicePort: 1
    Upstreams:
      - { DestinationName: db, DestinationPeer: east, LocalBindPort: $PORT1 }
      - { DestinationName: api, DestinationPeer: east, LocalBindPort: $PORT2 }
