import { readFileSync } from 'node:fs';
import { CommandFailure, type Invocation, messageOf } from '../../framework/command.ts';
import { booleanFlag, durationFlag, integerFlag, mapFlag, stringFlag } from '../../framework/flag-types.ts';
import type { Flag, FlagValues } from '../../framework/flags.ts';

const LOOPBACK = '127.0.0.1';
const ONLY_DEFAULT = 'Only "default" is accepted.';

/** The flags of consul-dataplane. */
export const dataplaneFlags = {
  addresses: stringFlag('Find the servers at this DNS name or IP address, or in the output of exec=COMMAND.'),
  'grpc-port': integerFlag('Connect to this gRPC port of the servers. Default: 8502.', 8502),
  'server-watch-disabled': booleanFlag('Use only -addresses, as for servers behind a load balancer.'),
  mode: stringFlag('Run as sidecar, or as dns-proxy without Envoy. Default: sidecar.', 'sidecar'),
  'service-node-name': stringFlag('Name the node on which the proxy is registered.'),
  'service-node-id': stringFlag('Give the node by its ID instead of its name.'),
  'proxy-service-id': stringFlag('Run the proxy or gateway with this ID.'),
  'proxy-service-id-path': stringFlag('Read the ID of the proxy from this file.'),
  'service-namespace': stringFlag(ONLY_DEFAULT),
  'service-partition': stringFlag(ONLY_DEFAULT),
  'credential-type': stringFlag('Set the source of the ACL token: static or login.'),
  'static-token': stringFlag('Use this ACL token.'),
  'login-auth-method': stringFlag('Log in with this auth method.'),
  'login-bearer-token': stringFlag('Present this bearer token.'),
  'login-bearer-token-path': stringFlag('Read the bearer token from this file at each login.'),
  'login-datacenter': stringFlag('Log in at this datacenter.'),
  'login-meta': mapFlag('Attach this pair to the token. May be repeated.'),
  'login-namespace': stringFlag(ONLY_DEFAULT),
  'login-partition': stringFlag(ONLY_DEFAULT),
  'tls-disabled': booleanFlag('Connect to the servers without TLS.'),
  'ca-certs': stringFlag("Trust the CAs in this file or directory. Default: the machine's."),
  'tls-cert': stringFlag('Present the client certificate in this file.'),
  'tls-key': stringFlag('Read the private key of the certificate from this file.'),
  'tls-server-name': stringFlag("Require this name in the servers' certificates. Default: -addresses."),
  'tls-insecure-skip-verify': booleanFlag("Do not verify the servers' certificates."),
  'xds-bind-addr': stringFlag('Serve xDS to Envoy at this loopback address or unix:///path. Default: 127.0.0.1.', LOOPBACK),
  'xds-bind-port': integerFlag('Serve xDS on this port. Default: a free one.'),
  'consul-dns-bind-addr': stringFlag('Serve DNS at this address. Default: 127.0.0.1.', LOOPBACK),
  'consul-dns-bind-port': integerFlag('Serve DNS on this port. Default: none.', -1),
  'envoy-executable-path': stringFlag('Run this Envoy. Default: envoy in PATH.'),
  'envoy-admin-bind-address': stringFlag("Bind Envoy's admin interface to this address. Default: 127.0.0.1.", LOOPBACK),
  'envoy-admin-bind-port': integerFlag("Bind Envoy's admin interface to this port. Default: 19000.", 19_000),
  'envoy-ready-bind-address': stringFlag("Serve Envoy's /ready at this address."),
  'envoy-ready-bind-port': integerFlag("Serve Envoy's /ready on this port."),
  'envoy-concurrency': integerFlag("Set the number of Envoy's worker threads. Default: 2.", 2),
  'envoy-drain-time-seconds': integerFlag('Let Envoy drain connections for this long. Default: 30.', 30),
  'envoy-drain-strategy': stringFlag("Set Envoy's drain strategy: immediate or gradual. Default: immediate.", 'immediate'),
  'graceful-addr': stringFlag('Serve the startup and shutdown paths at this address. Default: 127.0.0.1.', LOOPBACK),
  'graceful-port': integerFlag('Serve the startup and shutdown paths on this port; -1 disables it. Default: 20300.', 20_300),
  'graceful-startup-path': stringFlag('Answer at this path when Envoy is ready. Default: /graceful_startup.', '/graceful_startup'),
  'graceful-shutdown-path': stringFlag('Shut down after a request to this path. Default: /graceful_shutdown.', '/graceful_shutdown'),
  'startup-grace-period-seconds': integerFlag('Let the startup path wait at most this long.'),
  'shutdown-grace-period-seconds': integerFlag('Keep Envoy running for this long after the request to stop.'),
  'shutdown-drain-listeners': booleanFlag('Drain inbound connections during the grace period.'),
  'telemetry-use-central-config': booleanFlag("Apply the bootstrap settings in the proxy's config. Default: true.", true),
  'telemetry-prom-merge-port': integerFlag('Merge metrics on this local port. Default: 20100.', 20_100),
  'telemetry-prom-scrape-path': stringFlag('Serve metrics at this path of envoy_prometheus_bind_addr. Default: /metrics.', '/metrics'),
  'telemetry-prom-service-metrics-url': stringFlag("Add the application's metrics from this URL."),
  'telemetry-prom-retention-time': durationFlag("Keep the dataplane's own metrics for this long. Default: 1m.", 60_000),
  'telemetry-prom-ca-certs-path': stringFlag('Verify scrapers with the CAs in this file or directory.'),
  'telemetry-prom-cert-file': stringFlag('Serve metrics with the certificate in this file.'),
  'telemetry-prom-key-file': stringFlag('Read the private key of the certificate from this file.'),
  'log-level': stringFlag('Set the log level, also for Envoy: trace, debug, info, warn or error. Default: info.', 'info'),
  'log-json': booleanFlag('Log in JSON.'),
  version: booleanFlag('Print the version.'),
};

export type DataplaneSettings = FlagValues<typeof dataplaneFlags>;

/** The flags, or else their variables. @throws CommandFailure */
export function readSettings({ flags, given, io }: Invocation<typeof dataplaneFlags>): DataplaneSettings {
  const values: Record<string, unknown> = { ...flags };
  for (const [name, flag] of Object.entries<Flag<unknown>>(dataplaneFlags)) {
    for (const variable of given.has(name) ? [] : variablesOf(name)) {
      try {
        if (io.env[variable]) values[name] = flag.parse(io.env[variable], values[name]);
      } catch (error) {
        throw new CommandFailure(`invalid value of ${variable}: ${messageOf(error)}`);
      }
    }
  }
  const problem = findProblem(values as DataplaneSettings);
  if (problem !== undefined) throw new CommandFailure(problem);
  return values as DataplaneSettings;
}

/** The value of a flag, or the content of the file that its twin names. */
export function valueOrFile(settings: DataplaneSettings, name: 'proxy-service-id' | 'login-bearer-token'): string {
  return settings[name] || readFileSync(settings[`${name}-path`], 'utf8').trim();
}

function variablesOf(flag: string): readonly string[] {
  if (flag === 'version') return [];
  const group = /^(static|login)-/.test(flag) ? 'CREDENTIAL_' : flag === 'addresses' || flag === 'grpc-port' ? 'CONSUL_' : '';
  const name = `DP_${group}${flag.toUpperCase().replaceAll('-', '_')}`;
  return flag === 'login-meta' ? Array.from({ length: 10 }, (_, at) => `${name}${at || ''}`) : [name];
}

function findProblem(settings: DataplaneSettings): string | undefined {
  const { mode, 'credential-type': credentials, 'xds-bind-addr': xdsAddress } = settings;
  const lacks = (...names: readonly (keyof DataplaneSettings)[]): string | undefined =>
    names.some((name) => settings[name] !== dataplaneFlags[name].initial) ? undefined : `-${names.join(' or -')} is required`;
  if (mode !== 'sidecar' && mode !== 'dns-proxy') return '-mode must be sidecar or dns-proxy';
  if (!['', 'static', 'login'].includes(credentials)) return '-credential-type must be static or login';
  if (!/^(127(\.\d+){3}|::1|unix:\/\/.+)$/.test(xdsAddress))
    return '-xds-bind-addr must be a loopback address or unix:///path, because xDS carries private keys';
  return [
    lacks('addresses'),
    mode === 'sidecar' && (lacks('service-node-name', 'service-node-id') ?? lacks('proxy-service-id', 'proxy-service-id-path')),
    mode === 'dns-proxy' && lacks('consul-dns-bind-port'),
    credentials === 'static' && lacks('static-token'),
    credentials === 'login' && (lacks('login-auth-method') ?? lacks('login-bearer-token', 'login-bearer-token-path')),
    settings['tls-cert'] !== '' && lacks('tls-key'),
    settings['telemetry-prom-cert-file'] !== '' && (lacks('telemetry-prom-key-file') ?? lacks('telemetry-prom-ca-certs-path')),
  ].find((problem) => typeof problem === 'string');
}
