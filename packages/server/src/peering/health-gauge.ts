import type { Metrics } from '@lictor/protocol';
import type { PeeringRow } from '../state/tables/peerings.ts';

/** As in Consul, the gauge is NaN for a peering that was never dialled or has ended, and on a server that no longer leads. */
export function reportPeeringHealth(metrics: Metrics, { ID, Name, State }: PeeringRow, isLeading: boolean): void {
  const isExpected = isLeading && (State === 'ACTIVE' || State === 'FAILING');
  metrics.setGauge('peering.healthy', isExpected ? Number(State === 'ACTIVE') : Number.NaN, { peer_name: Name, peer_id: ID });
}
