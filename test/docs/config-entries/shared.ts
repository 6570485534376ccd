import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const SHARED_SECTIONS: readonly Section[] = [
  {
    title: 'Common fields',
    fields: {
      Kind: servers('The kind of the entry.'),
      Name: servers('Its name, which is unique within the kind.'),
      Meta: servers(
        'Up to 64 metadata pairs, with keys of up to 128 bytes and values of up to 512. Some keys configure [inbound traffic](inbound.md), [routing](routing.md) and [gateways](edge-gateways.md).',
      ),
      Hash: servers('A hash of the content. Ignored on writes, as are `CreateIndex` and `ModifyIndex`.'),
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
      'TransparentProxy.DialedDirectly': both('Lets callers with a transparent proxy dial individual instances by address.'),
      MutualTLSMode: both(
        '`permissive` also accepts plaintext connections, which **bypass mutual TLS and intentions**. The `mesh` entry must allow the change. With Envoy, it requires transparent mode.',
        '`strict`',
      ),
      'MeshGateway.Mode': both(
        'The [mesh gateway](mesh-gateways.md) for calls to another datacenter: `none`, `local` or `remote`.',
        '`none`',
      ),
      'Expose.Checks': both("Opens a port for each HTTP and gRPC check without TLS, which only loopback and the agent's address may call."),
      'Expose.Paths': both('Paths that are served **without TLS or intentions**.'),
      'Expose.Paths.Path': both('The exact path.'),
      'Expose.Paths.ListenerPort': both('The sidecar port dedicated to this path.'),
      'Expose.Paths.LocalPathPort': both("The application's port.", "the service's port"),
      'Expose.Paths.Protocol': both('`http`, `http2` or `grpc`.', '`http`'),
      'Expose.Paths.ParsedFromCheck': both('Restricts callers to the addresses that `Checks` allows.'),
      EnvoyExtensions: envoy(
        'Up to 32 [extensions](envoy-extensions.md). **The built-in proxy warns, and serves calls without them**, even without required ones.',
      ),
      'EnvoyExtensions.Name': envoy('The extension, such as `builtin/lua`.'),
      'EnvoyExtensions.Arguments': envoy("The extension's settings."),
      'EnvoyExtensions.Required': envoy('Envoy gets no updates while the extension cannot be applied.'),
      'EnvoyExtensions.EnvoyVersion': envoy('The versions of Envoy that get the extension, such as `>= 1.37`.', 'all'),
      'EnvoyExtensions.ConsulVersion': envoy('A similar constraint on the Consul API version that Lictor implements.', 'all'),
    },
  },
  {
    title: 'Upstream settings',
    fields: {
      Name: both('The upstream service. Required in `Overrides`, and not allowed in `Defaults`.'),
      Peer: both('The peer of that service.'),
      Protocol: both('The protocol used to call the upstream. Does not apply to services imported from a peer.', "the upstream's own"),
      ConnectTimeoutMs: both("Overrides `ConnectTimeout` in the upstream's resolver."),
      Limits: block(['Call limits'], both('Circuit breaking thresholds, per sidecar.')),
      PassiveHealthCheck: block(
        ['Passive health check'],
        both('Outlier detection: temporarily removes failing instances from load balancing.'),
      ),
      'MeshGateway.Mode': both("Replaces the sidecar's mode for this upstream."),
      BalanceOutboundConnections: envoy("`exact_balance` spreads the application's connections evenly over Envoy's threads."),
      EnvoyListenerJSON: envoy('[Replaces the listener](../envoy.md) of an upstream without router, splitter and resolver.'),
      EnvoyClusterJSON: envoy('Replaces the Envoy cluster of such an upstream.'),
    },
  },
  {
    title: 'Call limits',
    fields: {
      MaxConnections: both('The maximum number of connections in use.', '16,384'),
      MaxPendingRequests: both('The maximum number of requests waiting for a connection.', '16,384'),
      MaxConcurrentRequests: both('The maximum number of in-flight requests.', '16,384'),
    },
  },
  {
    title: 'Gateway limits',
    includes: ['Call limits'],
    fields: {
      PassiveHealthCheck: block(
        ['Passive health check'],
        both('Outlier detection: temporarily removes failing instances from load balancing.'),
      ),
    },
  },
  {
    title: 'Passive health check',
    fields: {
      MaxFailures: both('The number of consecutive 5xx responses, timeouts or connection failures that ejects an instance.', '5'),
      Consecutive5xx: both('Same as `MaxFailures`, and overrides it.'),
      EnforcingConsecutive5xx: both('The probability, in percent, that reaching the threshold above ejects the instance.', '100'),
      ConsecutiveGatewayFailure: both('Like `MaxFailures`, but the only status codes that count are 502, 503 and 504.', '5'),
      EnforcingConsecutiveGatewayFailure: both('The probability, in percent, that reaching the threshold above ejects the instance.', '0'),
      BaseEjectionTime: both("How long an ejection lasts. It is multiplied by the instance's ejection count.", '`30s`'),
      Interval: both('The ejection count drops by one for each interval that the instance stays in service.', '`10s`'),
      MaxEjectionPercent: both('Ejections stop once this percentage of instances is ejected.', '10'),
    },
  },
  {
    title: 'Rate limit',
    fields: {
      RequestsPerSecond: both('The sustained rate. Requests over the limit receive a 429 response.'),
      RequestsMaxBurst: both('The maximum burst size.', 'the rate'),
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
      Present: both('The header or parameter is present, with any value.'),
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
      Set: both('Sets these headers, overwriting existing values.'),
      Add: both('Appends these values to the existing headers.'),
    },
  },
  {
    title: 'Routed service',
    fields: {
      Service: both('The service that gets the requests.', "the entry's `Name`"),
      ServiceSubset: both("A subset defined in the service's resolver.", 'its `DefaultSubset`'),
      RequestHeaders: block(['Header changes'], both('Changes the headers of requests.')),
      ResponseHeaders: block(['Header changes'], both('Changes the headers of responses.')),
    },
  },
  {
    title: 'Retries',
    fields: {
      NumRetries: both('The maximum number of retries, under the conditions below.', '1'),
      RetryOnConnectFailure: both('Retries if the connection cannot be established.'),
      RetryOnStatusCodes: both('Retries on these status codes.'),
      RetryOn: both(
        "Retries on `5xx`, `gateway-error`, `reset`, `connect-failure`, `envoy-ratelimited`, `retriable-4xx` or `refused-stream`, or on gRPC's `cancelled`, `deadline-exceeded`, `internal`, `resource-exhausted` or `unavailable`.",
      ),
    },
  },
  {
    title: 'Timeouts',
    text: "A negative value turns a timeout off. The built-in proxy's defaults [do not end streams](routing.md).",
    fields: {
      RequestTimeout: both('The timeout for a request, including all retries.', '`15s`'),
      IdleTimeout: both('How long a request may go without sending or receiving data.', '`5m`'),
    },
  },
  {
    title: 'HTTP redirect',
    fields: {
      Scheme: both('`http` or `https`.', "the request's"),
      Hostname: both('The new host, without a port.', "the request's"),
      Port: both('The new port.', 'the default port of `Scheme`, if set'),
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
      TLSMaxVersion: both('The maximum version. Takes the same values as `TLSMinVersion`.', '`TLSv1_3`'),
      CipherSuites: both(
        'The cipher suites for TLS 1.2 and earlier, such as `TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256`.',
        "the proxy's own",
      ),
    },
  },
  {
    title: 'Gateway TLS',
    includes: ['TLS versions'],
    fields: {
      Enabled: both(
        'Enables TLS, by default with a leaf certificate from the mesh CA. **Setting versions or cipher suites in this block does not enable TLS.**',
      ),
      SDS: block(['Secret discovery'], envoy('Enables TLS with a certificate from a secret discovery service (SDS).')),
    },
  },
  {
    title: 'Secret discovery',
    text: 'SDS requires Envoy. The built-in proxy does not open a port that has these settings, and reports the reason.',
    fields: {
      ClusterName: envoy("The cluster of the secret discovery service in Envoy's bootstrap.", "the listener's or gateway's value"),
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
      SectionName: both("The parent gateway's listener to attach to.", 'all compatible listeners'),
    },
  },
  {
    title: 'Backend',
    fields: {
      Name: both('The service. With an `Address` it only labels logs and metrics.'),
      Address: both('A host and port that the gateway calls **without mutual TLS or intentions**.'),
      'BackendTLS.ServerName': both(
        'Originates TLS to the application, whose certificate must have this name. Envoy supports this only with an `Address`.',
      ),
      'BackendTLS.CA': both("The PEM-encoded CAs that verify the application's certificate.", 'the system CAs'),
      'BackendTLS.SubjectAltNames': both('Up to 16 DNS names or URIs. The certificate must match one of them instead of `ServerName`.'),
    },
  },
];
