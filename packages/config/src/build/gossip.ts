import { InputError, Secret } from '@lictor/protocol/internal';
import type { GossipConfig } from '../built-config.ts';
import type { KeyOf } from '../options/index.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';
import { buildFederation } from './federation.ts';
import { readJoinAddresses, warnOfJoinAddresses } from './join-addresses.ts';
import { invalidOption, isNetwork } from './rules.ts';

type Addresses = Pick<RuntimeConfig, 'bindAddress' | 'advertiseAddress' | 'advertiseAddressWan' | 'ports'>;

/** The key lengths of AES-128, AES-192 and AES-256. */
const KEY_BYTES: readonly number[] = [16, 24, 32];
/** The minimum in Consul's documentation of `reconnect_timeout`. */
const MIN_RECONNECT_MS = 8 * 3_600_000;

/** @throws InputError */
export function buildGossip(raw: RawReader, expander: AddressExpander, addresses: Addresses, isServer: boolean): GossipConfig {
  const { bindAddress, advertiseAddress, advertiseAddressWan, ports } = addresses;
  const lan = { ...readPool(raw, expander, 'lan', bindAddress), advertiseAddress, port: ports.serfLan };
  const wan = { ...readPool(raw, expander, 'wan', bindAddress), advertiseAddress: advertiseAddressWan, port: ports.serfWan };
  const advertisedMs = raw.durationMs('advertise_reconnect_timeout');
  const hasWan = isServer && ports.serfWan > 0;
  return {
    lan,
    wan: hasWan ? wan : null,
    ...buildFederation(raw, expander),
    encryptKey: new Secret(readKey(raw.string('encrypt'))),
    verifyIncoming: raw.boolean('encrypt_verify_incoming'),
    verifyOutgoing: raw.boolean('encrypt_verify_outgoing'),
    keepsKeysInMemory: raw.boolean('disable_keyring_file'),
    ...(!isServer && advertisedMs > 0 && { advertisedReconnectTimeoutMs: advertisedMs }),
    hasCoordinates: !raw.boolean('disable_coordinates'),
    rejoinsAfterLeave: raw.boolean('rejoin_after_leave'),
  };
}

function readPool(raw: RawReader, expander: AddressExpander, pool: 'lan' | 'wan', defaultAddress: string) {
  const suffix = pool === 'lan' ? '' : '_wan';
  const bindAddress = expander.address(`serf_${pool}`, raw.string(`serf_${pool}`)) ?? defaultAddress;
  const addresses = readJoinAddresses(`retry_join${suffix}`, raw, expander);
  const number = (name: 'gossip_nodes' | 'suspicion_mult' | 'retransmit_mult'): number | undefined => {
    const key = `gossip_${pool}.${name}` as KeyOf<'int'>;
    return raw.isSet(key) ? atLeastOne(key, raw.integer(key)) : undefined;
  };
  const duration = (name: 'gossip_interval' | 'probe_interval' | 'probe_timeout'): number | undefined => {
    const key = `gossip_${pool}.${name}` as KeyOf<'duration'>;
    return raw.isSet(key) ? atLeastOne(key, raw.durationMs(key)) : undefined;
  };
  const timing = {
    gossipNodes: number('gossip_nodes'),
    gossipIntervalMs: duration('gossip_interval'),
    probeIntervalMs: duration('probe_interval'),
    probeTimeoutMs: duration('probe_timeout'),
    suspicionMult: number('suspicion_mult'),
    retransmitMult: number('retransmit_mult'),
  };
  return {
    bindAddress,
    join: { addresses, intervalMs: raw.durationMs(`retry_interval${suffix}`), max: raw.integer(`retry_max${suffix}`) },
    allowedCidrs: readNetworks(`serf_${pool}_allowed_cidrs`, raw),
    reconnectTimeoutMs: readReconnect(`reconnect_timeout${suffix}`, raw),
    timing: Object.fromEntries(Object.entries(timing).filter(([, value]) => value !== undefined)),
  };
}

function atLeastOne(key: string, value: number): number {
  if (value < 1) throw invalidOption(key, `cannot be ${value}. Must be greater than or equal to 1`);
  return value;
}

function readNetworks(key: 'serf_lan_allowed_cidrs' | 'serf_wan_allowed_cidrs', raw: RawReader): readonly string[] | null {
  const cidrs = raw.strings(key).map((cidr) => cidr.trim());
  for (const cidr of cidrs) {
    if (!isNetwork(cidr)) throw new InputError(`${key}: invalid CIDR address: ${cidr}`, { key });
  }
  return cidrs.length === 0 ? null : cidrs;
}

/** The timeout; undefined means the default. */
function readReconnect(key: 'reconnect_timeout' | 'reconnect_timeout_wan', raw: RawReader): number | undefined {
  const timeoutMs = raw.durationMs(key);
  if (timeoutMs < 0) throw invalidOption(key, 'cannot be negative');
  return timeoutMs === 0 ? undefined : timeoutMs;
}

/** Decodes a key. Line ends are ignored, as in Go's base64, because keys come from files and from `$(cat FILE)`. */
function readKey(text: string): string {
  const written = text.replaceAll(/[\r\n]/g, '').trim();
  if (written === '') return '';
  const bytes = Buffer.from(written, 'base64');
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(written) || written.length % 4 !== 0 || !KEY_BYTES.includes(bytes.length)) {
    throw invalidOption('encrypt', 'has invalid key: it must be 16, 24 or 32 bytes in base64, as `keygen` prints them');
  }
  return written;
}

/** Warnings for settings that Consul accepts and that have no effect or a harmful one. */
export function warnOfGossip(raw: RawReader, isServer: boolean): readonly string[] {
  const warnings: string[] = [];
  if (raw.strings('retry_join_wan').length > 0 && !(isServer && raw.integer('ports.serf_wan') > 0)) {
    warnings.push(`retry_join_wan has no effect: ${isServer ? 'ports.serf_wan is off' : 'only servers join the WAN pool'}`);
  }
  warnings.push(...warnOfJoinAddresses(raw));
  if (isServer && raw.durationMs('advertise_reconnect_timeout') > 0) {
    warnings.push('advertise_reconnect_timeout has no effect: only client agents can ask to be forgotten early');
  }
  for (const key of ['reconnect_timeout', 'reconnect_timeout_wan'] as const) {
    const timeoutMs = readReconnect(key, raw) ?? MIN_RECONNECT_MS;
    if (timeoutMs < MIN_RECONNECT_MS)
      warnings.push(`${key} is below 8h: a node that is away for longer is forgotten, and has to join again`);
  }
  return warnings;
}
