import { splitDefaultRule } from '@lictor/mesh/internal';
import type { ConfigEntry, InboundSnapshot, Intention } from '@lictor/protocol/internal';
import {
  allReady,
  isUnanswered,
  mapReady,
  PENDING,
  readEntry,
  type ReadResult,
  ready,
  readyOrFallback,
  readyOrThrow,
  type SnapshotReads,
  valueOr,
} from './reads.ts';

type InboundRules = Pick<InboundSnapshot, 'Intentions' | 'DefaultAllow' | 'Audit' | 'JwtProviders'>;

/** @param proxyConfig the `config` of the service's proxy. It may be pending, so that the other reads need not wait for it */
export function readInbound(
  service: string,
  proxyConfig: ReadResult<InboundSnapshot['Config']>,
  IsPermissive: boolean,
  reads: SnapshotReads,
): ReadResult<InboundSnapshot> {
  const parts = allReady({
    Config: proxyConfig,
    ServiceDefaults: readEntry('service-defaults', service, reads),
    rules: readRules(service, reads),
    Peers: readyOrFallback(reads.read('Peering.TrustBundles', { service }, { token: reads.token }), []),
  });
  return mapReady(parts, ({ Config, ServiceDefaults, rules, Peers }) => {
    const Protocol = (typeof Config['protocol'] === 'string' && Config['protocol'].toLowerCase()) || 'tcp';
    return { Protocol, Config, IsPermissive, ...rules, ServiceDefaults, ...(Peers.length > 0 && { Peers }) };
  });
}

function readRules(service: string, { read, token, config, omissions }: SnapshotReads): ReadResult<InboundRules> {
  const options = { token, datacenter: config.datacenter };
  const matched = read('Intention.Match', { by: 'destination', names: [service], withDefault: true }, options);
  // A token that may not read the intentions can still call upstreams.
  if (matched.error?.code === 'permission-denied') {
    omissions?.addText(`the gateway denies all calls to ${service}, because its token lacks intention:read for it`);
    return ready({ Intentions: [], DefaultAllow: false, JwtProviders: [] });
  }
  const [rules] = valueOr(readyOrThrow(matched), []);
  if (rules === undefined) return PENDING;
  const { intentions: Intentions, audit } = splitDefaultRule(rules);
  const providers = providerNamesOf(Intentions).map((name) => read('ConfigEntry.Get', { kind: 'jwt-provider', name }, options));
  if (providers.some(isUnanswered)) return PENDING;
  return ready({
    Intentions,
    DefaultAllow: config.serverSettings.defaultIntentionPolicy === 'allow',
    ...(audit !== undefined && { Audit: audit }),
    JwtProviders: providers.flatMap(({ value }): ConfigEntry[] => (value ? [value] : [])),
  });
}

function providerNamesOf(intentions: readonly Intention[]): readonly string[] {
  const rules = intentions.flatMap((intention) => [intention, ...(intention.Permissions ?? [])]);
  return [...new Set(rules.flatMap(({ JWT }) => JWT?.Providers ?? []).map(({ Name }) => Name))];
}
