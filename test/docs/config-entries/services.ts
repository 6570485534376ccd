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
      'UpstreamConfig.Overrides': block(['Upstream settings'], both('The same for single upstreams. These take precedence.')),
      'Destination.Addresses': both(
        'Host names and IP addresses outside the catalog, which [transparent proxies](transparent-proxy.md) call through a terminating gateway. It excludes `UpstreamConfig`.',
      ),
      'Destination.Port': both('The port of these addresses.'),
      MaxInboundConnections: both('How many connections each sidecar accepts at a time.', '16,384; Envoy has no limit'),
      LocalConnectTimeoutMs: both('How long a sidecar waits for a connection to its application.', '1000; Envoy has 5000'),
      LocalRequestTimeoutMs: both('How long the application may take for a whole HTTP response.', 'no limit; Envoy has 15000'),
      BalanceInboundConnections: envoy("`exact_balance` spreads inbound connections evenly over Envoy's threads."),
      'RateLimits.InstanceLevel': block(['Rate limit'], both('The limit of HTTP requests to each instance.')),
      'RateLimits.InstanceLevel.Routes': block(
        ['Rate limit', 'Path match'],
        both('Up to 256 limits for paths. The first that matches replaces the limit of the instance.'),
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
      'AccessLogs.TextFormat': both('A line with such variables, in place of `JSONFormat`.'),
      FailoverPolicy: block(['Failover policy'], refused(ENTERPRISE)),
      'PrioritizeByLocality.Mode': both('The default for this field of every `service-resolver`.', '`none`'),
    },
  },
  {
    title: 'mesh',
    text: 'This entry has the settings of the whole mesh. It exists once, and takes no `Name`.',
    example: `
TLS { Incoming { TLSMinVersion = "TLSv1_3" } }
TransparentProxy { MeshDestinationsOnly = true }`,
    fields: {
      'TransparentProxy.MeshDestinationsOnly': both('Transparent proxies close connections to addresses outside the mesh.'),
      AllowEnablingPermissiveMutualTLS: servers(
        'Lets a config entry change its `MutualTLSMode` to `permissive`. It restricts neither entries that already have that mode, **nor registrations**.',
      ),
      ValidateClusters: envoy('Envoy rejects routes that name a cluster which it does not have.'),
      AuditIntentions: both(
        'Puts all services into [audit mode](audit-mode.md), in which **denied calls pass**. Setting it also needs `intention:write` for all services.',
      ),
      'TLS.Incoming': block(['TLS versions'], both('Applies to the connections that proxies accept from the mesh.')),
      'TLS.Incoming.ECDHCurves': both(
        'The key exchanges, out of `X25519MLKEM768`, `X25519`, `P-256`, `P-384` and `P-521`.',
        'all; Envoy has its own',
      ),
      'TLS.Outgoing': block(['TLS versions'], both('Applies to the connections that proxies open in the mesh.')),
      'TLS.Outgoing.ECDHCurves': both('The key exchanges of these connections.', 'all; Envoy has its own'),
      'HTTP.SanitizeXForwardedClientCert': both('Applications get no `x-forwarded-client-cert`, which otherwise names the caller.'),
      'HTTP.Incoming.RequestNormalization': block(
        ['Request normalization'],
        both('How sidecars and gateways [prepare a request](inbound.md) before they decide about it.'),
      ),
      'Peering.PeerThroughMeshGateways': servers("The streams to [peers](peering.md) run through this cluster's mesh gateways."),
    },
  },
  {
    title: 'Request normalization',
    fields: {
      InsecureDisablePathNormalization: both(
        'Leaves paths as they were sent. **A caller can then pass an intention by spelling a path differently.**',
      ),
      MergeSlashes: both('Turns repeated slashes into one.'),
      PathWithEscapedSlashesAction: both(
        'For `%2F` and `%5C`: `KEEP_UNCHANGED`, `REJECT_REQUEST`, `UNESCAPE_AND_REDIRECT` or `UNESCAPE_AND_FORWARD`. By default they are kept, but refused where intentions decide by paths.',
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
      Services: servers('The exports.'),
      'Services.Name': servers('A service, or `*` for all but `consul`.'),
      'Services.Namespace': noEffect(ENTERPRISE),
      'Services.Consumers': servers('The clusters that get the service, at least one.'),
      'Services.Consumers.Peer': servers('The name of a peering. It cannot be `*`.'),
      'Services.Consumers.Partition': noEffect('Only `default` is accepted, and not beside `Peer`.'),
      'Services.Consumers.SamenessGroup': refused(ENTERPRISE),
    },
  },
];
