import { LOG_LEVELS, type LogLevel } from '@lictor/base';
import { type CheckDefinition, InputError, type ServiceDefinition } from '@lictor/protocol/internal';
import { type RuntimeConfig, withOptionFields } from '../runtime-config.ts';
import type { ListInterfaces } from '../sockaddr/index.ts';
import type { Origins, RawReader } from '../source/index.ts';
import { buildAcl } from './acl.ts';
import { buildAddresses } from './addresses.ts';
import { buildAudit } from './audit.ts';
import { buildAutoConfig, usesAutoConfig } from './auto-config.ts';
import { buildAutoEncrypt } from './auto-encrypt.ts';
import { buildCaPlugins } from './connect-ca.ts';
import { AddressExpander } from './expand.ts';
import { buildGossip } from './gossip.ts';
import { buildListeners } from './listeners.ts';
import { buildFirstReleaseSettings, buildServerSettings, type CommonSettings } from './server-settings.ts';
import { buildSnapshots } from './snapshots.ts';
import { buildInternalRpcTls } from './tls.ts';
import { buildUi } from './ui.ts';

/** The numbers of RFC 5424 section 6.2.1, under the names of syslog(3). */
const FACILITIES: ReadonlyMap<string, number> = new Map([
  ...'KERN USER MAIL DAEMON AUTH SYSLOG LPR NEWS UUCP CRON AUTHPRIV FTP'.split(' ').map((name, code) => [name, code] as const),
  ...Array.from({ length: 8 }, (_, local) => [`LOCAL${local}`, 16 + local] as const),
]);
/** The places where Go's programs, and so Consul, look for the daemon. */
const USUAL_SOCKETS = ['/dev/log', '/var/run/syslog', '/var/run/log'];

export interface BuildEnvironment {
  readonly isDevMode: boolean;
  /** The machine's host name, which is the default of `node_name`. */
  readonly hostname: string;
  /** The value of the environment variable `CONSUL_INTRO_TOKEN`. Default: none. */
  readonly introToken?: string | undefined;
  /** Lists the machine's network addresses, for templates and for the default of `advertise_addr`. */
  readonly listInterfaces: ListInterfaces;
  /** Receives problems that concern only this machine's network, when the configuration may be for another machine. */
  readonly onMachineProblem?: (problem: string) => void;
  /** Receives each option of `addresses` whose listener depends on a template, in that option or in `client_addr`. Default: none. */
  readonly onAddressTemplate?: (key: string) => void;
}

/** Builds the complete configuration. `validateRuntime` then checks the rules that span several options. @throws InputError */
export function buildRuntime(raw: RawReader, origins: Origins, environment: BuildEnvironment): RuntimeConfig {
  const isServer = raw.boolean('server');
  const dataDir = raw.string('data_dir');
  const datacenter = raw.string('datacenter').toLowerCase();
  const expander = new AddressExpander(environment.listInterfaces, environment.onMachineProblem);
  const addresses = buildAddresses(raw, expander, environment.isDevMode, environment.onAddressTemplate);
  const [ui, audit] = [buildUi(raw), buildAudit(raw)];
  // Releases started with any value of a setting that had no effect yet, so an unusable value of such a setting gives only a warning.
  const warnings = [...ui.warnings, ...audit.warnings];
  const config: CommonSettings = {
    ...addresses,
    gossip: buildGossip(raw, expander, addresses, isServer),
    ...buildListeners(raw, expander),
    ...buildChecks(raw),
    internalRpcTls: buildInternalRpcTls(raw),
    autoEncrypt: buildAutoEncrypt(raw),
    ...buildAutoConfig(raw, expander, environment.introToken),
    devMode: environment.isDevMode,
    server: isServer,
    bootstrap: raw.boolean('bootstrap') || raw.integer('bootstrap_expect') === 1,
    bootstrapExpect: raw.integer('bootstrap_expect') === 1 ? 0 : raw.integer('bootstrap_expect'),
    datacenter,
    primaryDatacenter: raw.string('primary_datacenter').toLowerCase() || datacenter,
    domain: raw.string('domain'),
    altDomain: raw.string('alt_domain'),
    nodeName: (raw.string('node_name') || environment.hostname).trim(),
    nodeId: raw.string('node_id').toLowerCase(),
    usesHostNodeId: !raw.boolean('disable_host_node_id'),
    nodeMeta: raw.stringMap('node_meta'),
    locality: readLocality(raw),
    dataDir: environment.isDevMode || dataDir === '' ? null : dataDir,
    log: {
      level: readLogLevel(raw.string('log_level')),
      json: raw.boolean('log_json'),
      file: raw.string('log_file'),
      rotateBytes: raw.integer('log_rotate_bytes'),
      rotateDurationMs: raw.durationMs('log_rotate_duration'),
      rotateMaxFiles: raw.integer('log_rotate_max_files'),
      ...buildSyslog(raw, warnings),
    },
    cacheFetchRate: readCacheFetchRate(raw, warnings),
    defaultQueryTimeMs: raw.durationMs('default_query_time'),
    maxQueryTimeMs: raw.durationMs('max_query_time'),
    discoveryMaxStaleMs: raw.durationMs('discovery_max_stale'),
    translateWanAddresses: raw.boolean('translate_wan_addrs'),
    enableDebug: raw.boolean('enable_debug'),
    leaveOnTerminate: raw.maybeBoolean('leave_on_terminate') ?? !isServer,
    skipLeaveOnInterrupt: raw.maybeBoolean('skip_leave_on_interrupt') ?? isServer,
    pidFile: raw.string('pid_file'),
    autoReloadConfig: raw.boolean('auto_reload_config'),
    rpcHoldMs: raw.durationMs('performance.rpc_hold_timeout'),
    leaveDrainMs: raw.durationMs('performance.leave_drain_time'),
    ...buildAcl(raw),
    connect: {
      // The mesh's CA signs the certificates of client agents.
      enabled: raw.boolean('connect.enabled') || raw.boolean('auto_encrypt.allow_tls') || usesAutoConfig(raw),
      caProvider: raw.string('connect.ca_provider') || 'consul',
      caConfig: raw.map('connect.ca_config'),
      ...buildCaPlugins(raw, origins),
      leafRootChangeSpreadMs: raw.durationMs('connect.test_ca_leaf_root_change_spread') || 30_000,
    },
    ...buildNodeProxy(raw),
    sessionTtlMinMs: raw.durationMs('session_ttl_min'),
    services: raw.definitions<ServiceDefinition>('services'),
    checks: raw.definitions<CheckDefinition>('checks'),
    watches: raw.maps('watches'),
    ...ui,
    ...audit,
    warnings,
    snapshots: buildSnapshots(raw, origins),
  };
  const serverSettings = buildServerSettings(raw, origins, config, warnings);
  return withOptionFields({ ...config, serverSettings, ...buildFirstReleaseSettings(raw, serverSettings) }, raw);
}

function buildChecks(raw: RawReader) {
  return {
    checkUpdateIntervalMs: raw.durationMs('check_update_interval'),
    checkOutputMaxBytes: raw.integer('check_output_max_size'),
    discardCheckOutput: raw.boolean('discard_check_output'),
    checkRefuseLinkLocal: raw.boolean('check_refuse_link_local'),
    enableAgentTlsForChecks: raw.boolean('enable_agent_tls_for_checks'),
    enableScriptChecks: raw.boolean('enable_script_checks'),
    enableRemoteExec: !raw.boolean('disable_remote_exec'),
    enableLocalScriptChecks: raw.boolean('enable_local_script_checks') || raw.boolean('enable_script_checks'),
    enableCentralServiceConfig: raw.boolean('enable_central_service_config'),
  };
}

function buildNodeProxy(raw: RawReader): Pick<RuntimeConfig, 'nodeProxy'> {
  const nodeProxy = { except: raw.strings('node_proxy.except'), adminAddress: raw.string('node_proxy.admin_addr') };
  return raw.boolean('node_proxy.enabled') ? { nodeProxy } : {};
}

function readCacheFetchRate(raw: RawReader, warnings: string[]): RuntimeConfig['cacheFetchRate'] {
  const [rateKey, burstKey] = ['cache.entry_fetch_rate', 'cache.entry_fetch_max_burst'] as const;
  const [rate, burst] = [raw.isSet(rateKey) ? raw.float(rateKey) : -1, raw.integer(burstKey)];
  const isUsable = rate > 0 && burst > 0;
  if (rate >= 0 && !isUsable) warnings.push(`the cache fetches without a limit: ${rateKey} and ${burstKey} must both be above 0`);
  return { perSecond: isUsable ? rate : Infinity, burst };
}

function readLocality(raw: RawReader): RuntimeConfig['locality'] {
  const { region, zone } = raw.map('locality');
  if (typeof region !== 'string' || region === '') return undefined;
  return typeof zone === 'string' && zone !== '' ? { region, zone } : { region };
}

function readLogLevel(written: string): LogLevel {
  const lower = written.toLowerCase();
  // Consul accepts two further names of levels.
  const level = lower === 'err' ? 'error' : lower === 'warning' ? 'warn' : lower;
  const found = LOG_LEVELS.find((candidate) => candidate === level);
  if (found === undefined) {
    throw new InputError(`Invalid log level: ${written}. Valid log levels are: [TRACE DEBUG INFO WARN ERROR]`, { key: 'log_level' });
  }
  return found;
}

function buildSyslog(raw: RawReader, warnings: string[]): Pick<RuntimeConfig['log'], 'syslog'> {
  if (!raw.boolean('enable_syslog')) return {};
  const name = raw.string('syslog_facility');
  const facility = FACILITIES.get(name.toUpperCase());
  if (facility === undefined) {
    warnings.push(`syslog is off: syslog_facility is ${JSON.stringify(name)}, and must be one of ${[...FACILITIES.keys()].join(', ')}`);
    return {};
  }
  const socket = raw.string('syslog_socket');
  return { syslog: { facility, sockets: socket === '' ? USUAL_SOCKETS : [socket] } };
}
