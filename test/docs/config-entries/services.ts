import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const SERVICE_SECTIONS: readonly Section[] = [
  {
    title: 'service-defaults',
    text: 'This entry sets the protocol of the service `Name`, and configures its sidecars. It takes precedence over `proxy-defaults`.',
    example: `
Name = "api"
Protocol = "http"
MaxInboundConnections = 2000
UpstreamConfig { Overrides = [{ Name = "db", ConnectTimeoutMs = 500 }] }`,
    includes: ['Sidecar settings'],
    fields: {
      Protocol: both(
        '`tcp`, `http`, `http2` or `grpc`. Routers, splitters and intentions with permissions need one of the last three.',
        '`tcp`',
      ),
      ExternalSNI: both(
        "The TLS server name that callers send in place of the mesh's own. They then use no mesh gateway, and the service can have no subsets, redirect or failover.",
      ),
      'UpstreamConfig.Defaults': block(['Upstream settings'], both('How this service calls all of its upstreams.')),
      'UpstreamConfig.Overrides': block(['Upstream settings'], both('Settings for individual upstreams, which override `Defaults`.')),
      'Destination.Addresses': both(
        'Hostnames and IP addresses outside the catalog, which [transparent proxies](transparent-proxy.md) reach through a terminating gateway. Cannot be combined with `UpstreamConfig`.',
      ),
      'Destination.Port': both('The port of these addresses.'),
      MaxInboundConnections: both('How many connections each sidecar accepts at a time.', '16,384; Envoy has no limit'),
      LocalConnectTimeoutMs: both('How long a sidecar waits for a connection to its application.', '1000; 5000 in Envoy'),
      LocalRequestTimeoutMs: both('How long the application may take for a whole HTTP response.', 'no limit; 15000 in Envoy'),
      BalanceInboundConnections: envoy("`exact_balance` spreads inbound connections evenly over Envoy's threads."),
      'RateLimits.InstanceLevel': block(['Rate limit'], both('Rate limiting for HTTP requests, per instance.')),
      'RateLimits.InstanceLevel.Routes': block(
        ['Rate limit', 'Path match'],
        both("Up to 256 per-path rate limits. The first match overrides the instance's limit."),
      ),
    },
  },
  {
    title: 'proxy-defaults',
    text: 'This entry configures all proxies. Its `Name` is `global`.',
    example: `
Name = "global"
Config { protocol = "http" }
AccessLogs { Enabled = true }`,
    includes: ['Sidecar settings'],
    fields: {
      Config: both(
        'Defaults for the `config` of every proxy, such as `protocol`. The [built-in proxy](proxy.md) and [Envoy](../envoy.md) each read the keys that they know.',
      ),
      'AccessLogs.Enabled': both('Logs each connection or request.'),
      'AccessLogs.DisableListenerLogs': envoy('Leaves out the connections that match no filter chain of a listener.'),
      'AccessLogs.Type': both('`stdout`, `stderr` or `file`.', '`stdout`'),
      'AccessLogs.Path': both("The file on the proxy's machine, for the type `file`."),
      'AccessLogs.JSONFormat': both("A JSON object whose values contain Envoy's variables.", "Consul's fields"),
      'AccessLogs.TextFormat': both("A text format that contains Envoy's variables. Use it instead of `JSONFormat`."),
      FailoverPolicy: block(['Failover policy'], refused(ENTERPRISE)),
      'PrioritizeByLocality.Mode': both('The default for this field of every `service-resolver`.', '`none`'),
    },
  },
  {
    title: 'mesh',
    text: 'This entry holds mesh-wide settings. There is only one, so it takes no `Name`.',
    example: `
TLS { Incoming { TLSMinVersion = "TLSv1_3" } }
TransparentProxy { MeshDestinationsOnly = true }`,
    fields: {
      'TransparentProxy.MeshDestinationsOnly': both('Transparent proxies close connections to addresses outside the mesh.'),
      AllowEnablingPermissiveMutualTLS: servers(
        'Lets a config entry change its `MutualTLSMode` to `permissive`. Entries that already have that mode keep it. A registration with that mode needs this setting for as long as it runs.',
      ),
      ValidateClusters: envoy('Envoy rejects routes that name a cluster which it does not have.'),
      AuditIntentions: both(
        'Puts all services into [audit mode](audit-mode.md), in which **denied calls are let through**. Setting it also requires `intention:write` on all services.',
      ),
      'TLS.Incoming': block(['TLS versions'], both('Applies to the connections that proxies accept from the mesh.')),
      'TLS.Incoming.ECDHCurves': both(
        'The allowed key exchange groups: `X25519MLKEM768`, `X25519`, `P-256`, `P-384` or `P-521`.',
        'all; Envoy uses its own default',
      ),
      'TLS.Outgoing': block(['TLS versions'], both('Applies to the connections that proxies open in the mesh.')),
      'TLS.Outgoing.ECDHCurves': both('The allowed key exchange groups for outgoing connections.', 'all; Envoy uses its own default'),
      'HTTP.SanitizeXForwardedClientCert': both(
        'Omits the `x-forwarded-client-cert` header, which otherwise identifies the caller to the application.',
      ),
      'HTTP.Incoming.RequestNormalization': block(
        ['Request normalization'],
        both('How sidecars and gateways [normalize a request](inbound.md) before they authorize or route it.'),
      ),
      'Peering.PeerThroughMeshGateways': servers("The streams to [peers](peering.md) run through this cluster's mesh gateways."),
    },
  },
  {
    title: 'Request normalization',
    fields: {
      InsecureDisablePathNormalization: both(
        'Disables path normalization. **A caller can then bypass an intention by spelling a path differently.**',
      ),
      MergeSlashes: both('Turns repeated slashes into one.'),
      PathWithEscapedSlashesAction: both(
        'How to handle `%2F` and `%5C`: `KEEP_UNCHANGED`, `REJECT_REQUEST`, `UNESCAPE_AND_REDIRECT` or `UNESCAPE_AND_FORWARD`. By default they are kept, unless intentions match on paths, in which case the request is rejected.',
        '`IMPLEMENTATION_SPECIFIC_DEFAULT`',
      ),
      HeadersWithUnderscoresAction: both('For header names with `_`: `ALLOW`, `REJECT_REQUEST` or `DROP_HEADER`.', '`ALLOW`'),
    },
  },
  {
    title: 'exported-services',
    text: 'This entry lists the services that [peers](peering.md) may find and call. Its `Name` is `default`.',
    example: `
Name = "default"
Services = [{ Name = "api", Consumers = [{ Peer = "west" }] }]`,
    fields: {
      Services: servers('The exported services.'),
      'Services.Name': servers('A service, or `*` for all but `consul`.'),
      'Services.Namespace': noEffect(ENTERPRISE),
      'Services.Consumers': servers('The clusters to export the service to. At least one is required.'),
      'Services.Consumers.Peer': servers('The name of a peering. It cannot be `*`.'),
      'Services.Consumers.Partition': noEffect('Only `default` is accepted. Cannot be combined with `Peer`.'),
      'Services.Consumers.SamenessGroup': refused(ENTERPRISE),
    },
  },
];
