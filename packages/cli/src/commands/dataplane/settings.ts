import { readFileSync } from 'node:fs';
import { CommandFailure, type Invocation, describeError } from '../../framework/command.ts';
import type { Flag } from '../../framework/flags.ts';
import type { Io } from '../../framework/io.ts';
import { readDataplaneFile } from './config-file.ts';
import { type DataplaneSettings, dataplaneFlags } from './flags.ts';

const OLDER_NAMES = [
  ['service-node-name', 'proxy-node-name'],
  ['service-node-id', 'proxy-node-id'],
  ['proxy-service-id', 'proxy-id'],
  ['proxy-service-id-path', 'proxy-id-path'],
  ['service-namespace', 'proxy-namespace'],
  ['service-partition', 'proxy-partition'],
] as const;

/** Flags take precedence over variables, and those over the file. @throws CommandFailure, InputError */
export async function readSettings({
  flags,
  given,
  io,
}: Pick<Invocation<typeof dataplaneFlags>, 'flags' | 'given' | 'io'>): Promise<DataplaneSettings> {
  const sources = [
    flags['config-file'] === '' ? {} : await readDataplaneFile(flags['config-file'], io),
    readVariables(io.env),
    Object.fromEntries(Object.entries(flags).filter(([name]) => given.has(name))),
  ];
  const settings = sources.reduce<DataplaneSettings>(override, flags);
  const problem = findProblem(settings);
  if (problem !== undefined) throw new CommandFailure(problem);
  return settings;
}

/** The value of a flag, or the content of the file that its twin names. */
export function valueOrFile(settings: DataplaneSettings, name: 'proxy-id' | 'login-bearer-token'): string {
  return settings[name] || readFileSync(settings[`${name}-path`], 'utf8').trim();
}

function override(former: DataplaneSettings, source: Partial<DataplaneSettings>): DataplaneSettings {
  const settings = { ...former, ...source, 'login-meta': { ...former['login-meta'], ...source['login-meta'] } };
  for (const [older, name] of OLDER_NAMES) settings[name] = source[name] || source[older] || former[name];
  return settings;
}

function readVariables(env: Io['env']): Partial<DataplaneSettings> {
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
    mode === 'sidecar' && (lacks('proxy-node-name', 'proxy-node-id') ?? lacks('proxy-id', 'proxy-id-path')),
    mode === 'dns-proxy' && lacks('consul-dns-bind-port'),
    credentials === 'static' && lacks('static-token'),
    credentials === 'login' && (lacks('login-auth-method') ?? lacks('login-bearer-token', 'login-bearer-token-path')),
    settings['tls-cert'] !== '' && lacks('tls-key'),
    settings['telemetry-prom-cert-file'] !== '' && (lacks('telemetry-prom-key-file') ?? lacks('telemetry-prom-ca-certs-path')),
  ].find((problem) => typeof problem === 'string');
}
