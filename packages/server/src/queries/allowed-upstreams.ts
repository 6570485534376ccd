import type { Verdict } from '@lictor/mesh';
import { destinationOf, isAudited, matchIntentions } from '@lictor/mesh/internal';
import { type Intention, WILDCARD } from '@lictor/protocol';
import { type AllowedUpstream, foldName, isSameName } from '@lictor/protocol/internal';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { importedOffersTable } from '../state/tables/peerings.ts';
import { virtualIpsTable } from '../state/tables/virtual-ips.ts';
import { KEY_SEPARATOR, type StateReader } from '../state/types.ts';
import { auditScopeOf } from './audit-mode.ts';

/**
 * The services that `source` may call, with at least some requests. The candidates are those with a virtual IP, so instances that come and go
 * wake no query.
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
    .filter(({ Service }) => !Service.includes(KEY_SEPARATOR) && !isSameName(Service, source) && mayCall(Service))
    .map(({ Service: Name }) => {
      const Destination = destinationOf(readConfigEntry(reader, 'service-defaults', Name));
      return Destination === undefined ? { Name } : { Name, Destination };
    });
}

/** Lists the imported services that are part of their peer's mesh, and so can be called through a sidecar. */
export function findImportedUpstreams(reader: StateReader): readonly AllowedUpstream[] {
  return [...reader.scan(importedOffersTable)].flatMap(({ Service, PeerName, Identities }) =>
    Identities.length === 0 ? [] : { Name: Service, Peer: PeerName },
  );
}
