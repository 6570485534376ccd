hasPeer: true
entries:
  - { Kind: service-defaults, Name: shop, Protocol: http }
  - { Kind: exported-services, Name: default, Services: [{ Name: shop, Consumers: [{ Peer: east }] }] }
  - { Kind: service-intentions, Name: shop, Sources: [{ Name: web, Peer: east, Action: allow }, { Name: '*', Peer: east, Action: deny }] }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: shop
    LocalServicePort: 1
