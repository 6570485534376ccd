import { flatMapInSteps, type Steps } from '@lictor/base';
import { type CheckServiceNode, foldName, type JsonText, type ListedService, type RpcRequest } from '@lictor/protocol/internal';
import { servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, type ReadContext } from '../acl.ts';
import { findServicesBehind } from './gateways.ts';
import { countFailing, summarize, tallyServices } from './tally.ts';

/** The services that the caller may read, by name. With a peer, the reader and the context have to be those of that peer. */
export function* listServices(
  reader: StateReader,
  peer: string,
  context: ReadContext,
  matches: (instance: CheckServiceNode) => boolean,
  { instanceHealth }: RpcRequest<'Internal.ServiceSummaries'>,
): Steps<JsonText<ListedService>[]> {
  const tallies = yield* tallyServices(reader, reader.scan(servicesTable), context, matches);
  const linkCounts = new Map<string, number>();
  const linked = new Set<string>();
  for (const [key, { name, instances }] of peer === '' ? tallies : []) {
    yield;
    if (!instances.some(({ Service }) => Service.Kind.endsWith('-gateway'))) continue;
    const behind = findServicesBehind(reader, name).filter((service) => !isHidden(context, 'service', service));
    if (behind.length > 0) linkCounts.set(key, behind.length);
    for (const service of behind) linked.add(foldName(service));
  }
  return yield* flatMapInSteps([...tallies.keys()].sort(), (key) => {
    const tally = tallies.get(key)!;
    const AssociatedServiceCount = linkCounts.get(key);
    const listing = {
      ConnectedWithProxy: tally.sidecars.length > 0,
      ConnectedWithGateway: tally.instances.length > 0 && linked.has(key),
      ...(AssociatedServiceCount !== undefined && { GatewayConfig: { AssociatedServiceCount } }),
      ...(instanceHealth && countFailing(tally)),
      ...(peer !== '' && { PeerName: peer }),
    };
    return [JSON.stringify(Object.assign(summarize(tally), listing) satisfies ListedService)];
  });
}
