import { foldName, type ListedService, type ObservedTraffic } from '@lictor/protocol/internal';
import { type Figures, figuresOf, rankOf, type Trouble } from '../traffic/figures.ts';
import { type Health, worstFirst, worstOf } from './summaries.ts';

/** Failing checks are as severe as failing calls, and a warning as some errors. */
const AS_TROUBLE: Readonly<Record<Health, Trouble>> = { critical: 'failing', warning: 'some errors', passing: 'none', 'no checks': 'none' };

export interface ServiceRow {
  readonly service: ListedService;
  /** The calls that the service has received, if any. */
  readonly figures: Figures | undefined;
}

/** Joins services with their calls, and puts those in trouble first. */
export function rowsOf(services: readonly ListedService[], traffic: ObservedTraffic | undefined): ServiceRow[] {
  const received = Map.groupBy(traffic?.Edges ?? [], ({ Destination }) => foldName(Destination));
  const rows = services.map((service) => {
    const edges = service.PeerName ? undefined : received.get(foldName(service.Name));
    return { service, figures: traffic && edges && figuresOf(edges, traffic) };
  });
  return worstFirst(rows, ({ service, figures }) => Math.max(rankOf(AS_TROUBLE[worstOf(service)]), rankOf(figures?.trouble ?? 'none')));
}

/** Removes sidecars, because each counts as a part of its service. A proxy whose name matches no listed service keeps its row. */
export function withoutSidecars(all: readonly ListedService[]): readonly ListedService[] {
  const sidecars = new Set(all.filter((service) => service.ConnectedWithProxy).map(({ Name }) => `${Name}-sidecar-proxy`));
  return all.filter(({ Kind, Name }) => Kind !== 'connect-proxy' || !sidecars.has(Name));
}

/** Says how a service takes part in the mesh. The text is empty when it does not. */
export function describeMembership(service: ListedService): string {
  if (service.Kind) return service.Kind;
  if (service.ConnectNative) return 'native';
  if (service.ConnectedWithProxy) return 'sidecar';
  return service.ConnectedWithGateway ? 'through a gateway' : '';
}
