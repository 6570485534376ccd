entries:
  - { Kind: service-defaults, Name: orders, Protocol: http }
  - { Kind: service-defaults, Name: ledger, TransparentProxy: { DialedDirectly: true } }
  - { Kind: service-defaults, Name: shop, Protocol: http, Destination: { Addresses: [shop.test], Port: 80 } }
  - { Kind: service-defaults, Name: bank, Destination: { Addresses: [bank.test, 192.0.2.7], Port: 443 } }
  - { Kind: terminating-gateway, Name: egress, Services: [{ Name: shop }, { Name: bank }] }
  - { Kind: service-intentions, Name: secret, Sources: [{ Name: web, Action: deny }] }
instances:
  - { Service: orders, Connect: { Native: true }, TaggedAddresses: { virtual: { Address: 192.0.2.10 } } }
  - { Service: ledger, Connect: { Native: true } }
  - { Service: secret, Connect: { Native: true } }
  - { Service: egress, Kind: terminating-gateway }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Proxy:
    DestinationServiceName: web
    LocalServicePort: $PORT1
    Mode: transparent
    TransparentProxy: { OutboundListenerPort: $PORT2 }
    Expose: { Paths: [{ Path: /health, LocalPathPort: $PORT1, ListenerPort: $PORT3 }] }
