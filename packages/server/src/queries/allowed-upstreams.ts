import { isObject } from '@lictor/base';
import {
  destinationOf,
  INTERCEPT_TAGS,
  isAudited,
  isHttpLike,
  matchIntentions,
  resolveServiceConfig,
  type Verdict,
} from '@lictor/mesh/internal';
import { type AllowedUpstream, foldName, type Intention, type StrictService, WILDCARD } from '@lictor/protocol/internal';
import { formatVirtualIp } from '../fsm/catalog/virtual-ips.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { type ServiceRow, servicesTable, virtualIpsTable } from '../state/tables/catalog.ts';
import { foldAddress } from '../state/tables/keys.ts';
import { importedOffersTable } from '../state/tables/peerings.ts';
import { KEY_SEPARATOR, type StateReader } from '../state/types.ts';
import { auditScopeOf } from './audit-mode.ts';

/**
 * The services that `source` may call, with at least some requests. It can be among them, because the members of a replicated store call each
 * other. The candidates are those with a virtual IP, so instances that come and go wake no query.
 * @param intentions at least those that have `source` or the wildcard as their source
 */
export function findAllowedUpstreams(
  reader: StateReader,
  source: string,
  intentions: readonly Intention[],
  defaultVerdict: Verdict,
): readonly AllowedUpstream[] {
  const own = matchIntentions(intentions, 'source', source).filter((intention) => !intention.SourcePeer && !isAudited(intention));
  const byDestination = Map.groupBy(own, ({ DestinationName }) => foldName(DestinationName));
  const mayCall = (name: string): boolean => {
    const [strongest] = byDestination.get(foldName(name)) ?? byDestination.get(WILDCARD) ?? [];
    const isAllowed = strongest === undefined ? defaultVerdict === 'allow' : strongest.Action !== 'deny';
    return isAllowed || auditScopeOf(reader, name) !== undefined;
  };
  return [...reader.scan(virtualIpsTable)]
    .filter(({ Service }) => !Service.includes(KEY_SEPARATOR) && mayCall(Service))
    .map(({ Service: Name }) => {
      const Destination = destinationOf(readConfigEntry(reader, 'service-defaults', Name));
      return Destination === undefined ? { Name } : { Name, Destination };
    });
}

/** Lists the services with a virtual IP that a call in plain text cannot reach. @param among default: all services */
export function findStrictServices(reader: StateReader, among?: readonly string[]): readonly StrictService[] {
  const proxyDefaults = readConfigEntry(reader, 'proxy-defaults', 'global') ?? null;
  const serviceDefaults = (name: string) => readConfigEntry(reader, 'service-defaults', name) ?? null;
  const rows = among?.flatMap((name) => reader.get(virtualIpsTable, foldName(name)) ?? []) ?? [...reader.scan(virtualIpsTable)];
  return rows.flatMap(({ Service: Name, Offset, ManualIps = [] }) => {
    if (Name.includes(KEY_SEPARATOR)) return [];
    const { mutualTlsMode, proxyConfig } = resolveServiceConfig({ service: Name, upstreams: [], proxyDefaults, serviceDefaults });
    if (mutualTlsMode === 'permissive') return [];
    return { Name, IsHttp: isHttpLike(String(proxyConfig.protocol)), VirtualIP: formatVirtualIp(Offset), ManualVirtualIPs: ManualIps };
  });
}

/** Returns the sidecars that an allowed caller would dial directly for this port of their own address. */
export function findDirectInstances(reader: StateReader, address: string, port: number): readonly ServiceRow[] {
  return [...reader.find(servicesTable, 'address', foldAddress(address))].filter(({ Kind, TaggedAddresses, Proxy }) => {
    if (TaggedAddresses?.[INTERCEPT_TAGS.direct]?.Port === port) return true;
    if (Kind !== 'connect-proxy' || Proxy.LocalServicePort !== port) return false;
    const entries = [
      readConfigEntry(reader, 'service-defaults', Proxy.DestinationServiceName),
      readConfigEntry(reader, 'proxy-defaults', 'global'),
    ];
    const settings = [Proxy.TransparentProxy, ...entries.map((entry) => entry?.TransparentProxy)];
    return settings.some((each) => isObject(each) && each.DialedDirectly === true);
  });
}

/** Lists the imported services that are part of their peer's mesh, and so can be called through a sidecar. */
export function findImportedUpstreams(reader: StateReader): readonly AllowedUpstream[] {
  return [...reader.scan(importedOffersTable)].flatMap(({ Service, PeerName, Identities }) =>
    Identities.length === 0 ? [] : { Name: Service, Peer: PeerName },
  );
}
