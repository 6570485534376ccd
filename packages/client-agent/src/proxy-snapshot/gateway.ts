import type { GatewaySnapshot, NodeService } from '@lictor/protocol';
import { readEdgeGateway } from './edge-gateway.ts';
import { readExposedServers } from './exposed-servers.ts';
import { readPassthroughs } from './mesh-gateway.ts';
import type { SnapshotReads } from './reads.ts';
import { readTerminated } from './terminating-gateway.ts';
import type { WantedUpstream } from './upstreams.ts';

/** A gateway's own part of the snapshot, and the services that are its upstreams. */
export interface GatewayPart {
  readonly snapshot: Omit<GatewaySnapshot, 'Addresses'>;
  readonly upstreams: readonly WantedUpstream[];
}

const EMPTY: GatewayPart['snapshot'] = { Terminated: [], Passthroughs: [] };

export function readGateway(gateway: NodeService, reads: SnapshotReads): GatewayPart | undefined {
  if (gateway.Kind === 'ingress-gateway' || gateway.Kind === 'api-gateway') {
    const part = readEdgeGateway(gateway.Kind, gateway, reads);
    return part && { snapshot: { ...EMPTY, Edge: part.Edge }, upstreams: part.upstreams };
  }
  if (gateway.Kind === 'mesh-gateway') {
    const services = readPassthroughs(reads);
    const servers = readExposedServers(gateway, reads);
    const Passthroughs = services && servers && [...services, ...servers];
    return Passthroughs && { snapshot: { ...EMPTY, Passthroughs }, upstreams: [] };
  }
  const Terminated = readTerminated(gateway.Service, reads);
  return Terminated && { snapshot: { ...EMPTY, Terminated }, upstreams: [] };
}
