import { splitDefaultRule } from '@lictor/mesh/internal';
import type { ConfigEntry, Intention } from '@lictor/protocol';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import { needed, neededOr, readEntry, type SnapshotReads } from './reads.ts';

/** @param Config the `config` of the service's proxy; undefined while it is not known, so that the other calls can begin */
export function readInbound(
  service: string,
  Config: InboundSnapshot['Config'] | undefined,
  IsPermissive: boolean,
  reads: SnapshotReads,
): InboundSnapshot | undefined {
  const ServiceDefaults = readEntry('service-defaults', service, reads);
  const rules = readRules(service, reads);
  const Peers = neededOr(reads.read('Peering.TrustBundles', { service }, { token: reads.token }), []);
  if (Config === undefined || Peers === undefined || ServiceDefaults === undefined || rules === undefined) return undefined;
  const Protocol = (typeof Config['protocol'] === 'string' && Config['protocol'].toLowerCase()) || 'tcp';
  return { Protocol, Config, IsPermissive, ...rules, ServiceDefaults, ...(Peers.length > 0 && { Peers }) };
}

function readRules(
  service: string,
  { read, token, config, omissions }: SnapshotReads,
): Pick<InboundSnapshot, 'Intentions' | 'DefaultAllow' | 'Audit' | 'JwtProviders'> | undefined {
  const options = { token, datacenter: config.datacenter };
  const matched = read('Intention.Match', { by: 'destination', names: [service], withDefault: true }, options);
  // A token that may not read the intentions can still call upstreams.
  if (matched.error?.code === 'permission-denied') {
    omissions?.addText(`the gateway denies all calls to ${service}, because its token lacks intention:read for it`);
    return { Intentions: [], DefaultAllow: false, JwtProviders: [] };
  }
  const [rules] = needed(matched) ?? [];
  if (rules === undefined) return undefined;
  const { intentions: Intentions, audit } = splitDefaultRule(rules);
  const providers = providerNamesOf(Intentions).map((name) => read('ConfigEntry.Get', { kind: 'jwt-provider', name }, options));
  if (providers.some(({ value, error }) => value === undefined && error === undefined)) return undefined;
  return {
    Intentions,
    DefaultAllow: config.serverSettings.defaultIntentionPolicy === 'allow',
    ...(audit !== undefined && { Audit: audit }),
    JwtProviders: providers.flatMap(({ value }): ConfigEntry[] => (value ? [value] : [])),
  };
}

function providerNamesOf(intentions: readonly Intention[]): readonly string[] {
  const rules = intentions.flatMap((intention) => [intention, ...(intention.Permissions ?? [])]);
  return [...new Set(rules.flatMap(({ JWT }) => JWT?.Providers ?? []).map(({ Name }) => Name))];
}
