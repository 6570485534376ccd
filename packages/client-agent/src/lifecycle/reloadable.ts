import { isDeepStrictEqual } from 'node:util';
import type { TlsFiles } from '@lictor/pki/tls';
import type { RuntimeConfig, ServerSettings } from '../contracts/index.ts';

/** The settings that a reload can change, as in Consul. Others need a restart. */
const RELOADABLE = [
  'tokens',
  'services',
  'checks',
  'watches',
  'discardCheckOutput',
  'dns',
  'enableDebug',
  'raftSnapshots',
  'nodeMeta',
  'enableCentralServiceConfig',
  'xdsUpdatesPerSecond',
  'warnings',
] as const satisfies readonly (keyof RuntimeConfig)[];

/** The running configuration with the reloadable settings of the new one. */
export function mergeReloaded(running: RuntimeConfig, loaded: RuntimeConfig): RuntimeConfig {
  const changed = Object.fromEntries(RELOADABLE.map((key) => [key, loaded[key]]));
  return Object.freeze({
    ...running,
    ...changed,
    log: Object.freeze({ ...running.log, level: loaded.log.level }),
    limits: Object.freeze({ ...running.limits, ...callLimitsOf(loaded.limits) }),
    telemetry: Object.freeze({ ...running.telemetry, ...metricFilterOf(loaded.telemetry) }),
    http: Object.freeze({
      ...running.http,
      ...tlsFilesOf(loaded.http),
      minVersion: loaded.http.minVersion,
      ciphers: loaded.http.ciphers,
      maxConnectionsPerClient: loaded.http.maxConnectionsPerClient,
    }),
    ui: Object.freeze({ ...running.ui, dashboardUrlTemplates: loaded.ui.dashboardUrlTemplates, metricsProxy: loaded.ui.metricsProxy }),
    grpc: Object.freeze({ ...running.grpc, tls: Object.freeze({ ...loaded.grpc.tls, verifyIncoming: running.grpc.tls.verifyIncoming }) }),
    internalRpcTls: hasSameParts(running.internalRpcTls, loaded.internalRpcTls)
      ? Object.freeze({ ...running.internalRpcTls, ...tlsFilesOf(loaded.internalRpcTls) })
      : running.internalRpcTls,
    serverSettings: Object.freeze({ ...running.serverSettings, ...snapshotLimitsOf(loaded.serverSettings) }),
  });
}

function snapshotLimitsOf({ snapshotThreshold, snapshotIntervalMs, trailingLogs }: ServerSettings): Partial<ServerSettings> {
  return { snapshotThreshold, snapshotIntervalMs, trailingLogs };
}

function callLimitsOf({ rpcClientTimeoutMs, rpcRate, rpcMaxBurst }: RuntimeConfig['limits']): Partial<RuntimeConfig['limits']> {
  return { rpcClientTimeoutMs, rpcRate, rpcMaxBurst };
}

function metricFilterOf({ prefixFilter, filterDefault }: RuntimeConfig['telemetry']): Partial<RuntimeConfig['telemetry']> {
  return { prefixFilter, filterDefault };
}

function tlsFilesOf({ caFile, caPath, certFile, keyFile }: TlsFiles): TlsFiles {
  return { caFile, caPath, certFile, keyFile };
}

/**
 * True when both configurations have the same kinds of files. A reload turns TLS between agents neither on nor off, because all other
 * agents would have to change at the same moment.
 */
function hasSameParts(running: TlsFiles, loaded: TlsFiles): boolean {
  const hasCa = ({ caFile, caPath }: TlsFiles): boolean => caFile !== '' || caPath !== '';
  const hasCertificate = ({ certFile, keyFile }: TlsFiles): boolean => certFile !== '' && keyFile !== '';
  return hasCa(running) === hasCa(loaded) && hasCertificate(running) === hasCertificate(loaded);
}

type SettingName = keyof RuntimeConfig | keyof ServerSettings;

/** The names of options that differ from their field. */
const OPTION_NAMES: Readonly<Partial<Record<SettingName, string>>> = {
  bindAddress: 'bind_addr',
  advertiseAddress: 'advertise_addr',
  advertiseAddressWan: 'advertise_addr_wan',
  clientAddresses: 'client_addr',
  httpListen: 'ports.http',
  httpsListen: 'ports.https',
  grpcListen: 'ports.grpc',
  grpcTlsListen: 'ports.grpc_tls',
  grpc: 'tls.grpc',
  dnsListen: 'ports.dns',
  sidecarPorts: 'ports.sidecar_min_port',
  exposePorts: 'ports.expose_min_port',
  http: 'http_config',
  internalRpcTls: 'tls.internal_rpc',
  translateWanAddresses: 'translate_wan_addrs',
  checkOutputMaxBytes: 'check_output_max_size',
  raftTiming: 'performance.raft_multiplier',
  rpcHoldMs: 'performance.rpc_hold_timeout',
  leaveDrainMs: 'performance.leave_drain_time',
  aclOptions: 'acl',
  aclEnabled: 'acl.enabled',
  aclDefaultPolicy: 'acl.default_policy',
  rejoinAgeMaxMs: 'server_rejoin_age_max',
  bootstrapConfigEntries: 'config_entries.bootstrap',
  ui: 'ui_config',
};

/** `nodeName` is `node_name`, `maxQueryTimeMs` is `max_query_time`. */
function optionNameOf(key: SettingName): string {
  return OPTION_NAMES[key] ?? key.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Fields in which a change is not reported: those that every load changes, and those whose settings stand in `serverSettings`. */
const NOT_COMPARED: readonly (keyof RuntimeConfig)[] = [
  'tokens',
  'nodeId',
  'serverSettings',
  'raftMultiplier',
  'serverRejoinAgeMaxMs',
  'autopilot',
  'configEntriesBootstrap',
];

/** The server's settings that follow from fields which all agents have. A change is reported for those fields. */
const DERIVED: readonly (keyof ServerSettings)[] = [
  'rpcAddress',
  'grpcPort',
  'grpcTlsPort',
  'network',
  'isBootstrap',
  'connectEnabled',
  'peeringEnabled',
  'autoEncryptAllowTls',
  'caConfig',
  'defaultIntentionPolicy',
];

/** The changed settings that need a restart, for a warning. */
export function findIgnoredChanges(running: RuntimeConfig, loaded: RuntimeConfig): string[] {
  const next = mergeReloaded(running, loaded);
  const changed = [...changedKeys(next, loaded, NOT_COMPARED), ...changedKeys(next.serverSettings, loaded.serverSettings, DERIVED)];
  return changed.map(optionNameOf);
}

function changedKeys<T extends object>(before: T, after: T, except: readonly (keyof T)[]): (keyof T)[] {
  const keys = Object.keys(after) as (keyof T)[];
  return keys.filter((key) => !except.includes(key) && !isDeepStrictEqual(before[key], after[key]));
}
