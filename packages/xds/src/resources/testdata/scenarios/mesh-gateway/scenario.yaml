entries:
  - { Kind: service-resolver, Name: Billing, ConnectTimeout: 2s, Subsets: { v2: { Filter: Service.Meta.version == v2 } }, LoadBalancer: { Policy: random } }
instances:
  - { Service: Billing, Connect: { Native: true } }
  - { Service: Billing, Connect: { Native: true }, Meta: { version: v2 } }
  - { Datacenter: dc2, Service: gateway, Kind: mesh-gateway, TaggedAddresses: { wan: { Address: localhost, Port: 2 } } }
proxy:
  Kind: mesh-gateway
  Port: $PORT0
  Proxy: { Config: { envoy_gateway_remote_tcp_enable_keepalive: true, envoy_gateway_remote_tcp_keepalive_time: 60 } }
