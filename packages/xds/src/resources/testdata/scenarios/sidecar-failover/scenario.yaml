entries:
  - { Kind: service-defaults, Name: db, MeshGateway: { Mode: remote } }
  - { Kind: service-resolver, Name: db, Failover: { "*": { Datacenters: [dc2] } }, PrioritizeByLocality: { Mode: failover } }
instances:
  - { Service: db, Connect: { Native: true }, Locality: { Region: south } }
  - { Service: db, Connect: { Native: true }, Locality: { Region: north, Zone: a } }
  - { Datacenter: dc2, Service: db, Connect: { Native: true } }
  - { Datacenter: dc2, Service: gateway, Kind: mesh-gateway, TaggedAddresses: { wan: { Address: 127.0.2.1, Port: 2 } } }
proxy:
  Kind: connect-proxy
  Port: $PORT0
  Locality: { Region: north, Zone: a }
  Proxy: { DestinationServiceName: web, LocalServicePort: 1, Upstreams: [{ DestinationName: db, LocalBindPort: $PORT1 }] }
