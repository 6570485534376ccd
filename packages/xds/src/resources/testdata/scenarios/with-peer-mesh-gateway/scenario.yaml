hasPeer: true
entries:
  - { Kind: service-defaults, Name: shop, Protocol: http }
  - { Kind: exported-services, Name: default, Services: [{ Name: shop, Consumers: [{ Peer: east }] }, { Name: ledger, Consumers: [{ Peer: east }] }] }
instances:
  - { Service: shop, Connect: { Native: true } }
  - { Service: ledger, Connect: { Native: true } }
proxy: { Kind: mesh-gateway, Port: $PORT0 }
