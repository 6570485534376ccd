import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const SHARED_SECTIONS: readonly Section[] = [
  {
    title: 'Common fields',
    fields: {
      Kind: servers('The kind of the entry.'),
      Name: servers('Its name, which is unique within the kind.'),
      Meta: servers(
        'Up to 64 notes, with keys of 128 bytes and values of 512. Some keys are settings for [inbound traffic](inbound.md), [routing](routing.md) and [gateways](edge-gateways.md).',
      ),
      Hash: servers('A hash of the content. A written value is ignored, as in the next two fields.'),
      CreateIndex: servers('The index at which the entry was created.'),
      ModifyIndex: servers('The index of its last change.'),
    },
  },
  {
    title: 'Sidecar settings',
    text: "A sidecar's registration takes precedence over these fields, except for `EnvoyExtensions`.",
    fields: {
      Mode: both('`direct`, or `transparent` for a [transparent proxy](transparent-proxy.md).', '`direct`'),
      'TransparentProxy.OutboundListenerPort': both('The port to which the firewall redirects outbound connections.', '15001'),
      'TransparentProxy.DialedDirectly': both('Transparent callers can reach single instances at their own addresses.'),
      MutualTLSMode: both(
        '`permissive` also admits callers **without TLS and intentions**, if the `mesh` entry allows the change. Envoy needs transparent mode for it.',
        '`strict`',
      ),
      'MeshGateway.Mode': both(
        'The [mesh gateway](mesh-gateways.md) for calls to another datacenter: `none`, `local` or `remote`.',
        '`none`',
      ),
      'Expose.Checks': both("Opens a port for each HTTP and gRPC check without TLS, which only loopback and the agent's address may call."),
      'Expose.Paths': both('Paths that are served **without TLS and intentions**.'),
      'Expose.Paths.Path': both('The exact path.'),
      'Expose.Paths.ListenerPort': both("The sidecar's port for this path alone."),
      'Expose.Paths.LocalPathPort': both("The application's port.", 'that of the service'),
      'Expose.Paths.Protocol': both('`http`, `http2` or `grpc`.', '`http`'),
      'Expose.Paths.ParsedFromCheck': both('Admits only the callers that `Checks` admits.'),
      EnvoyExtensions: envoy(
        'Up to 32 [extensions](envoy-extensions.md). **The built-in proxy warns, and serves calls without them**, even without required ones.',
      ),
      'EnvoyExtensions.Name': envoy('The extension, such as `builtin/lua`.'),
      'EnvoyExtensions.Arguments': envoy('Its settings.'),
      'EnvoyExtensions.Required': envoy('Envoy gets no updates while the extension cannot be applied.'),
      'EnvoyExtensions.EnvoyVersion': envoy('The versions of Envoy that get the extension, such as `>= 1.37`.', 'all'),
      'EnvoyExtensions.ConsulVersion': envoy("The same for the version of Consul's API that Lictor has.", 'all'),
    },
  },
  {
    title: 'Upstream settings',
    fields: {
      Name: both('The upstream service. `Overrides` need it, and `Defaults` must not have it.'),
      Peer: both('The peer of that service.'),
      Protocol: both("The protocol with which it is called. It does not apply to a peer's service.", "the upstream's own"),
      ConnectTimeoutMs: both('Replaces the `ConnectTimeout` of its resolver.'),
      Limits: block(['Call limits'], both('Limits the calls of each sidecar.')),
      PassiveHealthCheck: block(['Passive health check'], both('Ejects instances that fail.')),
      'MeshGateway.Mode': both("Replaces the sidecar's mode for this upstream."),
      BalanceOutboundConnections: envoy("`exact_balance` spreads the application's connections evenly over Envoy's threads."),
      EnvoyListenerJSON: envoy('[Replaces the listener](../envoy.md) of an upstream without router, splitter and resolver.'),
      EnvoyClusterJSON: envoy('Replaces its cluster.'),
    },
  },
  {
    title: 'Call limits',
    fields: {
      MaxConnections: both('The connections in use.', '16,384'),
      MaxPendingRequests: both('The requests that wait for a connection.', '16,384'),
      MaxConcurrentRequests: both('The requests in progress.', '16,384'),
    },
  },
  {
    title: 'Gateway limits',
    includes: ['Call limits'],
    fields: {
      PassiveHealthCheck: block(['Passive health check'], both('Ejects instances that fail.')),
    },
  },
  {
    title: 'Passive health check',
    fields: {
      MaxFailures: both('How many 5xx answers, timeouts and failed connections in a row eject an instance.', '5'),
      Consecutive5xx: both('The same. It takes precedence.'),
      EnforcingConsecutive5xx: both('The chance of that ejection, in percent.', '100'),
      ConsecutiveGatewayFailure: both('Like `MaxFailures`, but of the answers only 502 to 504 count.', '5'),
      EnforcingConsecutiveGatewayFailure: both('The chance of that ejection, in percent.', '0'),
      BaseEjectionTime: both("The length of an ejection, which is multiplied by the instance's number of ejections.", '`30s`'),
      Interval: both('Each such time in service lowers that number by one.', '`10s`'),
      MaxEjectionPercent: both('The share of ejected instances at which no further one is ejected.', '10'),
    },
  },
  {
    title: 'Rate limit',
    fields: {
      RequestsPerSecond: both('The sustained rate. Further requests get the status 429.'),
      RequestsMaxBurst: both('How many requests may come at once.', 'the rate'),
    },
  },
  {
    title: 'Path match',
    text: 'Only one of these fields may be set.',
    fields: {
      PathExact: both('The path equals this one.'),
      PathPrefix: both('The path begins with this text.'),
      PathRegex: both('The whole path matches this RE2 pattern.'),
    },
  },
  {
    title: 'Value match',
    text: 'A match has a name and exactly one comparison.',
    fields: {
      Name: both('The name of the header or parameter.'),
      Present: both('The request has it, with any value.'),
      Exact: both('The value equals this text.'),
      Regex: both('The whole value matches this RE2 pattern.'),
    },
  },
  {
    title: 'Header match',
    includes: ['Value match'],
    fields: {
      Prefix: both('The value begins with this text.'),
      Suffix: both('The value ends with this text.'),
      Invert: both('Negates the comparison.'),
    },
  },
  {
    title: 'Header changes',
    text: 'The changes apply in this order. Values may contain [variables](routing.md).',
    fields: {
      Remove: both('Removes these headers.'),
      Set: both('Sets these headers, in place of their present values.'),
      Add: both('Adds these values to the present ones.'),
    },
  },
  {
    title: 'Routed service',
    fields: {
      Service: both('The service that gets the requests.', "the entry's `Name`"),
      ServiceSubset: both('A subset of its resolver.', 'its `DefaultSubset`'),
      RequestHeaders: block(['Header changes'], both('Changes the headers of requests.')),
      ResponseHeaders: block(['Header changes'], both('Changes the headers of responses.')),
    },
  },
  {
    title: 'Retries',
    fields: {
      NumRetries: both('How often a request is repeated under the conditions below.', '1'),
      RetryOnConnectFailure: both('Repeats it when no connection could be made.'),
      RetryOnStatusCodes: both('Repeats it after these statuses.'),
      RetryOn: both(
        "Repeats it after `5xx`, `gateway-error`, `reset`, `connect-failure`, `envoy-ratelimited`, `retriable-4xx` or `refused-stream`, or after gRPC's `cancelled`, `deadline-exceeded`, `internal`, `resource-exhausted` or `unavailable`.",
      ),
    },
  },
  {
    title: 'Timeouts',
    text: "A negative value turns a timeout off. The built-in proxy's defaults [do not end streams](routing.md).",
    fields: {
      RequestTimeout: both('The time limit of a request with all its retries.', '`15s`'),
      IdleTimeout: both('How long a request may move no data.', '`5m`'),
    },
  },
  {
    title: 'HTTP redirect',
    fields: {
      Scheme: both('`http` or `https`.', "the request's"),
      Hostname: both('The new host, without a port.', "the request's"),
      Port: both('The new port.', 'that of `Scheme`, if set'),
      StatusCode: both('301, 302, 303, 307 or 308.', '302'),
    },
  },
  {
    title: 'Failover policy',
    fields: {
      Mode: refused(ENTERPRISE),
      Regions: noEffect(ENTERPRISE),
    },
  },
  {
    title: 'TLS versions',
    text: 'The built-in proxy never uses a version below 1.2, and only suites with ECDHE and either GCM or ChaCha20.',
    fields: {
      TLSMinVersion: both('`TLSv1_0` to `TLSv1_3`, or `TLS_AUTO` for the default.', '`TLSv1_2`'),
      TLSMaxVersion: both('The same for the highest version.', '`TLSv1_3`'),
      CipherSuites: both('The suites below TLS 1.3, such as `TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256`.', "the proxy's own"),
    },
  },
  {
    title: 'Gateway TLS',
    includes: ['TLS versions'],
    fields: {
      Enabled: both("Turns TLS on, by default with a leaf of the mesh's CA. **Versions and suites in this block do not turn it on.**"),
      SDS: block(['Secret discovery'], envoy('Turns TLS on with a certificate from another source.')),
    },
  },
  {
    title: 'Secret discovery',
    text: 'The built-in proxy keeps a port with these settings closed, and says why.',
    fields: {
      ClusterName: envoy("The cluster of the secret discovery service in Envoy's bootstrap.", 'that of the listener or gateway'),
      CertResource: envoy('The name of the certificate in that service.'),
    },
  },
  {
    title: 'Entry reference',
    fields: {
      Kind: both(
        '`api-gateway` for a parent. For a certificate, `inline-certificate` or `file-system-certificate`.',
        '`api-gateway`, `inline-certificate`',
      ),
      Name: both('The name of the entry.'),
      SectionName: both('The listener of a parent.', 'all that fit'),
    },
  },
  {
    title: 'Backend',
    fields: {
      Name: both('The service. With an `Address` it only labels logs and metrics.'),
      Address: both('A host and port that the gateway calls **without mutual TLS and intentions**.'),
      'BackendTLS.ServerName': both(
        'Opens TLS to the application, whose certificate must have this name. Without an `Address`, only the built-in proxy can.',
      ),
      'BackendTLS.CA': both('The CAs that verify it, as PEM.', 'those of the machine'),
      'BackendTLS.SubjectAltNames': both('Up to 16 DNS names and URIs, of which the certificate needs one in place of `ServerName`.'),
    },
  },
];
