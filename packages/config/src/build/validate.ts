import { validateHeaderName, validateHeaderValue } from 'node:http';
import { joinHostPort, parseHostPort } from '@lictor/base';
import { formatDuration, InputError } from '@lictor/protocol/internal';
import type { ConfigFiles } from '../files.ts';
import { ConfigFileError } from '../source/file-error.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { Origins, RawReader } from '../source/index.ts';
import { enforcedDefaultPolicy, validateAcl } from './acl.ts';
import { validateAutoConfig } from './auto-config.ts';
import { validateAutoEncrypt } from './auto-encrypt.ts';
import { validateConnectCa } from './connect-ca.ts';
import { validateDefinitions } from './definitions.ts';
import { warnOfGossip } from './gossip.ts';
import { invalidOption, isNetwork } from './rules.ts';
import { validateTls } from './tls.ts';

const MAX_UINT32 = 2 ** 32 - 1;
const BASIC_NAME = /^[a-z0-9_-]+$/;
const DNS_NAME = /^[a-zA-Z0-9-]+$/;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const META_KEY = /^[a-zA-Z0-9_-]+$/;
const MAX_META_PAIRS = 64;
const MAX_META_KEY = 128;
const MAX_META_VALUE = 512;
/** The server records once an hour that it is running, so shorter ages could refuse a healthy server. */
const MIN_REJOIN_AGE_MS = 6 * 3_600_000;
const SCRIPTS_WARNING =
  'enable_script_checks without ACLs and without allow_write_http_from: any program that reaches the HTTP API can run commands on this machine. Use enable_local_script_checks, which runs only the scripts of configuration files.';
const EXEC_WARNING =
  'disable_remote_exec = false without ACLs that deny by default: any program that reaches the HTTP API of any agent can run commands on this machine.';
/** The limit of an entry of the servers' log. */
const LOG_ENTRY_BYTES = 2 * 1024 * 1024;

export interface Validation {
  readonly raw: RawReader;
  readonly origins: Origins;
  readonly files: Pick<ConfigFiles, 'isDirectory'>;
  readonly caProviderNames?: readonly string[];
}

/** Checks the rules that span options or need the complete configuration. @throws InputError @returns the warnings */
export function validateRuntime(config: RuntimeConfig, { raw, origins, files, caProviderNames = [] }: Validation): string[] {
  const warnings: string[] = [];
  checkIdentity(config, raw, warnings);
  checkServers(config, raw, warnings);
  checkLimits(config);
  checkAddressesUnique(config);
  checkDataDir(config, files);
  checkNodeProxy(config);
  warnings.push(...validateDefinitions(config, origins), ...validateTelemetry(config));
  warnings.push(
    ...warnOfGossip(raw, config.server),
    ...validateTls(config, raw),
    ...validateAutoEncrypt(config, raw),
    ...validateAutoConfig(config, raw),
    ...validateConnectCa(config, caProviderNames),
    ...validateAcl(config),
  );
  if (config.enableScriptChecks && (!config.aclEnabled || config.aclOptions.isLogOnly) && config.http.allowWriteFrom.length === 0)
    warnings.push(SCRIPTS_WARNING);
  if (config.snapshots !== undefined && !config.server) warnings.push('snapshots has no effect on a client agent: only servers take them');
  if (config.enableRemoteExec && enforcedDefaultPolicy(config) !== 'deny') warnings.push(EXEC_WARNING);
  if (config.limits.kvMaxValueBytes > LOG_ENTRY_BYTES) {
    warnings.push(
      `limits.kv_max_value_size has no effect above ${LOG_ENTRY_BYTES}: the servers refuse a write that is larger with its key`,
    );
  }
  if (config.clientAddresses.length === 0) {
    warnings.push('client_addr is empty: nothing listens for DNS, HTTP, HTTPS and gRPC');
  }
  return warnings;
}

function checkNodeProxy({ nodeProxy, connect, httpListen, httpsListen }: RuntimeConfig): void {
  if (nodeProxy === undefined) return;
  const key = 'node_proxy.enabled';
  if (!connect.enabled) throw invalidOption(key, 'requires connect.enabled');
  if (httpListen.length + httpsListen.length === 0) throw invalidOption(key, 'requires an HTTP or HTTPS endpoint');
}

function checkIdentity(config: RuntimeConfig, raw: RawReader, warnings: string[]): void {
  if (raw.integer('raft_protocol') !== 3) {
    throw invalidOption('raft_protocol', `version ${raw.integer('raft_protocol')} is not supported by this version of Consul`);
  }
  checkBasicName('datacenter', config.datacenter);
  checkBasicName('primary_datacenter', config.primaryDatacenter);
  warnings.push(...warnOfSecondary(config));
  if (config.dataDir === null && !config.devMode) throw invalidOption('data_dir', 'cannot be empty');
  const path = config.ui.contentPath;
  const pathError = (rule: string): InputError =>
    new InputError(`ui-content-path ${rule}. received: ${JSON.stringify(path)}`, { key: 'ui_config.content_path' });
  if (!/^[A-Za-z0-9/_-]+$/.test(path)) throw pathError('can only contain alphanumeric, -, _, or /');
  if (/^\/v\d+\/$/.test(path)) throw pathError("cannot have 'v[0-9]'");
  if (config.nodeId !== '' && !UUID.test(config.nodeId)) {
    throw new InputError(`specified NodeID of ${JSON.stringify(config.nodeId)} is invalid: must be a UUID`, { key: 'node_id' });
  }
  checkNodeName(config.nodeName, warnings);
  checkNodeMeta(config.nodeMeta);
  const reserved = new RegExp(`^(service|connect|node|query|addr|${config.datacenter})\\.(${config.datacenter}\\.)?`);
  if (reserved.test(config.altDomain)) {
    throw invalidOption('alt_domain', `cannot start with {service,connect,node,query,addr,${config.datacenter}}`);
  }
}

function checkBasicName(key: string, value: string): void {
  if (value === '') throw invalidOption(key, 'cannot be empty');
  if (BASIC_NAME.test(value)) return;
  throw invalidOption(key, `can only contain lowercase alphanumeric, - or _ characters. received: ${JSON.stringify(value)}`);
}

function checkNodeName(name: string, warnings: string[]): void {
  if (name === '') throw invalidOption('node_name', 'cannot be empty');
  const quoted = JSON.stringify(name);
  if (!DNS_NAME.test(name)) {
    warnings.push(
      `Node name ${quoted} will not be discoverable via DNS due to invalid characters. Valid characters include all alpha-numerics and dashes.`,
    );
  } else if (name.length > 63) {
    warnings.push(
      `Node name ${quoted} will not be discoverable via DNS due to it being too long. Valid lengths are between 1 and 63 bytes.`,
    );
  }
}

function checkNodeMeta(meta: Readonly<Record<string, string>>): void {
  const fail = (reason: string): InputError => invalidOption('node_meta', `invalid: ${reason}`);
  const entries = Object.entries(meta);
  if (entries.length > MAX_META_PAIRS) throw fail(`Node metadata cannot contain more than ${MAX_META_PAIRS} key/value pairs`);
  for (const [key, value] of entries) {
    const pair = (reason: string): InputError => fail(`Couldn't load metadata pair ('${key}', '${value}'): ${reason}`);
    if (key === '') throw pair('Key cannot be blank');
    if (!META_KEY.test(key)) throw pair('Key contains invalid characters');
    if (key.length > MAX_META_KEY) throw pair(`Key is too long (limit: ${MAX_META_KEY} characters)`);
    if (key.startsWith('consul-')) throw pair("Key prefix 'consul-' is reserved for internal use");
    if (value.length > MAX_META_VALUE) throw pair(`Value is too long (limit: ${MAX_META_VALUE} characters)`);
  }
}

function checkServers(config: RuntimeConfig, raw: RawReader, warnings: string[]): void {
  const expected = raw.integer('bootstrap_expect');
  const isBootstrap = raw.boolean('bootstrap');
  const fail = (message: string): InputError => new InputError(message, { key: 'bootstrap_expect' });
  if (isBootstrap && !config.server) throw new InputError("'bootstrap = true' requires 'server = true'", { key: 'bootstrap' });
  if (expected < 0) throw fail(`bootstrap_expect cannot be ${expected}. Must be greater than or equal to zero`);
  if (expected > 0 && !config.server) throw fail("'bootstrap_expect > 0' requires 'server = true'");
  // A value of one means `bootstrap`, which -dev sets anyway.
  if (expected > 1 && config.devMode) throw fail("'bootstrap_expect > 0' not allowed in dev mode");
  if (expected > 1 && isBootstrap) throw fail("'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive");
  const multiplier = raw.integer('performance.raft_multiplier');
  if (multiplier < 1 || multiplier > 10) {
    throw invalidOption('performance.raft_multiplier', `cannot be ${multiplier}. Must be between 1 and 10`);
  }
  const { rejoinAgeMaxMs } = config.serverSettings;
  if (rejoinAgeMaxMs < MIN_REJOIN_AGE_MS) {
    const given = formatDuration(rejoinAgeMaxMs);
    throw new InputError(`server_rejoin_age_max: duration '${given}' cannot be less than: ${formatDuration(MIN_REJOIN_AGE_MS)}`, {
      key: 'server_rejoin_age_max',
    });
  }
  if (!config.server || config.devMode) return;
  if (expected === 1) warnings.push('bootstrap_expect = 1 is the same as bootstrap = true');
  if (expected === 2) {
    warnings.push('bootstrap_expect = 2: a cluster of two servers stops when one of them fails');
  } else if (expected > 2 && expected % 2 === 0) {
    warnings.push('bootstrap_expect is even: one server fewer would survive as many failures');
  }
  if (isBootstrap) warnings.push('bootstrap = true: only the first server of a new cluster may have it');
  if (expected > 1) warnings.push(`bootstrap_expect > 0: expecting ${expected} servers`);
}

/** Refuses a header that HTTP cannot carry, with which every answer of the API would fail. */
function checkHeader(name: string, value: string): void {
  try {
    validateHeaderName(name);
    validateHeaderValue(name, value);
  } catch {
    throw new InputError('HTTP cannot carry a header of this name or value', { key: `http_config.response_headers.${name}` });
  }
}

function checkLimits(config: RuntimeConfig): void {
  const { soa } = config.dns;
  if (config.checkOutputMaxBytes < 1) {
    throw invalidOption('check_output_max_size', 'must be positive, to discard check output use the discard_check_output flag');
  }
  for (const [key, value] of Object.entries({ udp_answer_limit: config.dns.udpAnswerLimit, a_record_limit: config.dns.aRecordLimit })) {
    if (value < 0) {
      throw invalidOption(`dns_config.${key}`, `cannot be ${value}. Must be greater than or equal to zero`);
    }
  }
  for (const [key, value] of Object.entries({ refresh: soa.refresh, retry: soa.retry, expire: soa.expire, min_ttl: soa.minTtl })) {
    if (value >= 0 && value <= MAX_UINT32) continue;
    throw invalidOption(`dns_config.soa.${key}`, `cannot be ${value}: expected a number from 0 to ${MAX_UINT32}`);
  }
  for (const [name, value] of Object.entries(config.http.responseHeaders)) checkHeader(name, value);
  for (const network of config.http.allowWriteFrom) {
    if (!isNetwork(network)) {
      throw new InputError(`allow_write_http_from: invalid cidr: ${network}`, { key: 'http_config.allow_write_http_from' });
    }
  }
  for (const recursor of config.dns.recursors) {
    if (/^(0\.0\.0\.0|::|\[::\])(:\d+)?$/.test(recursor)) {
      throw new InputError('DNS recursor address cannot be 0.0.0.0, :: or [::]', { key: 'recursors' });
    }
  }
}

function checkAddressesUnique(config: RuntimeConfig): void {
  const used = new Map<string, string>();
  const claim = (name: string, address: string): void => {
    const other = used.get(address);
    if (other !== undefined) throw new InputError(`${name} address ${address} already configured for ${other}`);
    used.set(address, name);
  };
  for (const { host, port } of config.dnsListen) claim('DNS', joinHostPort(host, port));
  for (const address of config.httpListen)
    claim('HTTP', 'socketPath' in address ? address.socketPath : joinHostPort(address.host, address.port));
  for (const address of config.httpsListen)
    claim('HTTPS', 'socketPath' in address ? address.socketPath : joinHostPort(address.host, address.port));
  if (config.server) claim('RPC Advertise', joinHostPort(config.advertiseAddress, config.ports.server));
  claim('Serf Advertise LAN', joinHostPort(config.advertiseAddress, config.ports.serfLan));
  if (config.ports.serfWan > 0) claim('Serf Advertise WAN', joinHostPort(config.advertiseAddressWan, config.ports.serfWan));
}

function validateTelemetry({ telemetry }: RuntimeConfig): readonly string[] {
  const { statsdAddress, prefixFilter } = telemetry;
  if (statsdAddress !== '' && !parseHostPort(statsdAddress)?.port) {
    throw invalidOption('telemetry.statsd_address', `${JSON.stringify(statsdAddress)} is not host:port`);
  }
  validateOtlp(telemetry.otlp);
  const ignoredSinks = [
    { key: 'statsite_address', address: telemetry.statsiteAddress, takesSocket: false },
    { key: 'dogstatsd_addr', address: telemetry.dogstatsdAddress, takesSocket: true },
  ]
    .filter(
      ({ address, takesSocket }) => address !== '' && !parseHostPort(address)?.port && !(takesSocket && address.startsWith('unix://')),
    )
    .map(({ key, address, takesSocket }) => {
      const supported = takesSocket ? 'host:port and unix://PATH are' : 'host:port is';
      return `telemetry.${key}: ${JSON.stringify(address)} is ignored: only ${supported} supported`;
    });
  const ignoredRules = prefixFilter
    .filter((rule) => !/^[+-]./.test(rule))
    .map((rule) => `telemetry.prefix_filter: ${JSON.stringify(rule)} is ignored: a rule begins with + or -`);
  return [...ignoredSinks, ...ignoredRules];
}

function validateOtlp({ endpoint, intervalMs }: RuntimeConfig['telemetry']['otlp']): void {
  if (!endpoint.isEmpty && !/^https?:$/.test(URL.parse(endpoint.reveal())?.protocol ?? '')) {
    throw invalidOption('telemetry.otlp_endpoint', 'must be a URL with http:// or https://');
  }
  if (intervalMs < 1000) throw invalidOption('telemetry.otlp_interval', 'must be at least 1s');
}

/** Checks `data_dir`. A missing folder is created at start. */
function checkDataDir({ dataDir }: RuntimeConfig, files: Pick<ConfigFiles, 'isDirectory'>): void {
  if (dataDir === null) return;
  let isFolder = true;
  try {
    isFolder = files.isDirectory(dataDir);
  } catch (error) {
    if (!(error instanceof ConfigFileError)) throw error;
    // One of the folders above it is a file.
    isFolder = error.code !== 'ENOTDIR';
  }
  if (!isFolder) throw invalidOption('data_dir', `${JSON.stringify(dataDir)} is not a directory`);
}

/**
 * Warns of the data that a secondary datacenter does not share with its primary. Consul's secondaries inherit the CA, the intentions and
 * the config entries, so an operator who expects the same would wrongly believe that services are protected.
 */
function warnOfSecondary(config: RuntimeConfig): readonly string[] {
  const { datacenter, primaryDatacenter: primary } = config;
  if (primary === datacenter) return [];
  const isReplicating = config.serverSettings.configEntrySource !== undefined;
  const shared = isReplicating ? `config entries${config.aclEnabled ? `, and ${describeShared(config)}` : ''}` : describeShared(config);
  const local = isReplicating
    ? ' and intentions'
    : ', intentions and, without config_entries.replicate on the servers, all other config entries';
  return [
    `primary_datacenter is "${primary}". Shared with ${datacenter}: ${shared}. ` +
      `Not shared, unlike in Consul: the mesh's CA${local}. ` +
      `So ${datacenter} allows calls that ${primary} denies, unless its own intentions or its default policy deny them too. ` +
      'To connect the services of both datacenters, use cluster peering (lictor peering generate-token).',
  ];
}

function describeShared({ aclEnabled, aclOptions, server, primaryDatacenter }: RuntimeConfig): string {
  if (!aclEnabled) return 'nothing, because ACLs are off';
  // Only the servers know whether tokens are replicated.
  if (!server) return 'ACL policies, roles and global tokens';
  if (aclOptions.replicatesTokens) return 'ACL policies, roles and global tokens, which are replicated';
  return `ACL policies and roles, which are replicated, and global tokens, which are looked up in ${primaryDatacenter}`;
}
