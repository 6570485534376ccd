import { LOG_LEVELS } from '@lictor/base';
import { type DataplaneSettings, isLocalXdsAddress } from '@lictor/dataplane/internal';
import { Secret } from '@lictor/protocol/internal';
import { CommandFailure, describeError, type Invocation } from '../../framework/command.ts';
import type { Flag } from '../../framework/flags.ts';
import type { Io } from '../../framework/io.ts';
import { readDataplaneFile } from './config-file.ts';
import { dataplaneFlags, type DataplaneFlags } from './flags.ts';

const OLDER_NAMES = [
  ['service-node-name', 'proxy-node-name'],
  ['service-node-id', 'proxy-node-id'],
  ['proxy-service-id', 'proxy-id'],
  ['proxy-service-id-path', 'proxy-id-path'],
  ['service-namespace', 'proxy-namespace'],
  ['service-partition', 'proxy-partition'],
] as const;

/** Merges flags, `DP_` variables and the file, in this order of precedence, and validates the result. @throws CommandFailure, InputError */
export async function readSettings({
  flags,
  given,
  io,
}: Pick<Invocation<typeof dataplaneFlags>, 'flags' | 'given' | 'io'>): Promise<DataplaneFlags> {
  const sources = [
    flags['config-file'] === '' ? {} : await readDataplaneFile(flags['config-file'], io),
    readVariables(io.env),
    Object.fromEntries(Object.entries(flags).filter(([name]) => given.has(name))),
  ];
  const settings = sources.reduce<DataplaneFlags>(override, flags);
  const problem = findProblem(settings);
  if (problem !== undefined) throw new CommandFailure(problem);
  return settings;
}

/** Converts the result of `readSettings` to the settings of `runDataplane`. @throws CommandFailure for an unknown log level */
export function toDataplaneSettings(flags: DataplaneFlags): DataplaneSettings {
  const logLevel = LOG_LEVELS.find((known) => known === flags['log-level'].toLowerCase());
  if (logLevel === undefined) throw new CommandFailure(`-log-level must be one of ${LOG_LEVELS.join(', ')}`);
  return {
    addresses: flags.addresses,
    grpcPort: flags['grpc-port'],
    serverWatchDisabled: flags['server-watch-disabled'],
    mode: flags.mode === 'dns-proxy' ? 'dns-proxy' : 'sidecar',
    proxy: flags.proxy === 'builtin' ? 'builtin' : 'envoy',
    proxyNodeName: flags['proxy-node-name'],
    proxyNodeId: flags['proxy-node-id'],
    proxyId: flags['proxy-id'],
    proxyIdPath: flags['proxy-id-path'],
    proxyMeta: flags['proxy-meta'],
    proxyNamespace: flags['proxy-namespace'],
    proxyPartition: flags['proxy-partition'],
    credentialType: flags['credential-type'] === 'login' ? 'login' : 'static',
    staticToken: new Secret(flags['static-token']),
    loginAuthMethod: flags['login-auth-method'],
    loginBearerToken: new Secret(flags['login-bearer-token']),
    loginBearerTokenPath: flags['login-bearer-token-path'],
    loginDatacenter: flags['login-datacenter'],
    loginMeta: flags['login-meta'],
    loginNamespace: flags['login-namespace'],
    loginPartition: flags['login-partition'],
    tlsDisabled: flags['tls-disabled'],
    caCerts: flags['ca-certs'],
    caCertsPem: flags['ca-certs-pem'],
    tlsCert: flags['tls-cert'],
    tlsKey: flags['tls-key'],
    tlsServerName: flags['tls-server-name'],
    tlsInsecureSkipVerify: flags['tls-insecure-skip-verify'],
    xdsBindAddr: flags['xds-bind-addr'],
    xdsBindPort: flags['xds-bind-port'],
    consulDnsBindAddr: flags['consul-dns-bind-addr'],
    consulDnsBindPort: flags['consul-dns-bind-port'],
    dnsResolvConf: flags['dns-resolv-conf'],
    dnsDomain: flags['dns-domain'],
    probeBindAddr: flags['probe-bind-addr'],
    probes: flags.probes,
    probeHost: flags['probe-host'],
    envoyExecutablePath: flags['envoy-executable-path'],
    envoyAdminBindAddress: flags['envoy-admin-bind-address'],
    envoyAdminBindPort: flags['envoy-admin-bind-port'],
    envoyReadyBindAddress: flags['envoy-ready-bind-address'],
    envoyReadyBindPort: flags['envoy-ready-bind-port'],
    envoyConcurrency: flags['envoy-concurrency'],
    envoyDrainTimeSeconds: flags['envoy-drain-time-seconds'],
    envoyDrainStrategy: flags['envoy-drain-strategy'],
    gracefulAddr: flags['graceful-addr'],
    gracefulPort: flags['graceful-port'],
    gracefulStartupPath: flags['graceful-startup-path'],
    gracefulShutdownPath: flags['graceful-shutdown-path'],
    startupGracePeriodSeconds: flags['startup-grace-period-seconds'],
    shutdownGracePeriodSeconds: flags['shutdown-grace-period-seconds'],
    shutdownDrainListeners: flags['shutdown-drain-listeners'],
    dumpEnvoyConfigOnExit: flags['dump-envoy-config-on-exit'],
    telemetryUseCentralConfig: flags['telemetry-use-central-config'],
    telemetryPromMergePort: flags['telemetry-prom-merge-port'],
    telemetryPromScrapePath: flags['telemetry-prom-scrape-path'],
    telemetryPromServiceMetricsUrl: flags['telemetry-prom-service-metrics-url'],
    telemetryPromRetentionMs: flags['telemetry-prom-retention-time'],
    telemetryPromCaCertsPath: flags['telemetry-prom-ca-certs-path'],
    telemetryPromCertFile: flags['telemetry-prom-cert-file'],
    telemetryPromKeyFile: flags['telemetry-prom-key-file'],
    logLevel,
    logJson: flags['log-json'],
  };
}

function override(former: DataplaneFlags, source: Partial<DataplaneFlags>): DataplaneFlags {
  const settings = { ...former, ...source, 'login-meta': { ...former['login-meta'], ...source['login-meta'] } };
  for (const [older, name] of OLDER_NAMES) settings[name] = source[name] || source[older] || former[name];
  return settings;
}

function readVariables(env: Io['env']): Partial<DataplaneFlags> {
  const values: Record<string, unknown> = {};
  for (const [name, flag] of Object.entries<Flag<unknown>>(dataplaneFlags)) {
    for (const variable of variablesOf(name)) {
      try {
        if (env[variable]) values[name] = flag.parse(env[variable], values[name] ?? flag.initial);
      } catch (error) {
        throw new CommandFailure(`invalid value of ${variable}: ${describeError(error)}`);
      }
    }
  }
  return values;
}

function variablesOf(flag: string): readonly string[] {
  if (flag === 'version' || flag === 'config-file') return [];
  if (flag === 'envoy-drain-time-seconds') return ['DP_ENVOY_DRAIN_TIME'];
  const group = /^(static|login)-/.test(flag) ? 'CREDENTIAL_' : flag === 'addresses' || flag === 'grpc-port' ? 'CONSUL_' : '';
  const name = `DP_${group}${flag.toUpperCase().replaceAll('-', '_')}`;
  return flag === 'login-meta' ? Array.from({ length: 10 }, (_, at) => `${name}${at || ''}`) : [name];
}

function findProblem(settings: DataplaneFlags): string | undefined {
  const { mode, 'credential-type': credentials, 'xds-bind-addr': xdsAddress } = settings;
  const lacks = (...names: readonly (keyof DataplaneFlags)[]): string | undefined =>
    names.some((name) => settings[name] !== dataplaneFlags[name].initial) ? undefined : `-${names.join(' or -')} is required`;
  if (mode !== 'sidecar' && mode !== 'dns-proxy') return '-mode must be sidecar or dns-proxy';
  if (settings.proxy !== 'envoy' && settings.proxy !== 'builtin') return '-proxy must be envoy or builtin';
  const hasMeta = Object.keys(settings['proxy-meta']).length > 0;
  if (hasMeta && lacks('proxy-id', 'proxy-id-path') === undefined) return '-proxy-meta cannot be combined with -proxy-id or -proxy-id-path';
  if (!['', 'static', 'login'].includes(credentials)) return '-credential-type must be static or login';
  if (!isLocalXdsAddress(xdsAddress)) return '-xds-bind-addr must be a loopback address or unix:///path, because xDS carries private keys';
  return [
    lacks('addresses'),
    mode === 'sidecar' && lacks('proxy-node-name', 'proxy-node-id'),
    mode === 'sidecar' && !hasMeta && lacks('proxy-id', 'proxy-id-path', 'proxy-meta'),
    settings.probes !== '' && lacks('probe-bind-addr'),
    settings['dns-resolv-conf'] !== '' && lacks('consul-dns-bind-port'),
    mode === 'dns-proxy' && lacks('consul-dns-bind-port'),
    credentials === 'static' && lacks('static-token'),
    credentials === 'login' && (lacks('login-auth-method') ?? lacks('login-bearer-token', 'login-bearer-token-path')),
    settings['tls-cert'] !== '' && lacks('tls-key'),
    settings['telemetry-prom-cert-file'] !== '' && (lacks('telemetry-prom-key-file') ?? lacks('telemetry-prom-ca-certs-path')),
  ].find((problem) => typeof problem === 'string');
}
