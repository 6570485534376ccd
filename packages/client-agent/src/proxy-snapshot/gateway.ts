import type { IssuedCert, NodeService } from '@lictor/protocol';
import type { GatewaySnapshot } from '@lictor/protocol/internal';
import { readEdgeGateway } from './edge-gateway.ts';
import { readExposedServers } from './exposed-servers.ts';
import { readPassthroughs } from './mesh-gateway.ts';
import { readPeeringPart } from './peering-gateway.ts';
import type { SnapshotReads } from './reads.ts';
import { readTerminated } from './terminating-gateway.ts';
import type { WantedUpstream } from './upstreams.ts';

/** A gateway's own part of the snapshot, and the services that are its upstreams. */
export interface GatewayPart {
  readonly snapshot: Omit<GatewaySnapshot, 'Addresses' | 'Problems'>;
  readonly upstreams: readonly WantedUpstream[];
  /** Replaces the leaf of the gateway's service. */
  readonly leaf?: IssuedCert | undefined;
}

const EMPTY: GatewayPart['snapshot'] = { Terminated: [], Passthroughs: [] };

export function readGateway(gateway: NodeService, reads: SnapshotReads): GatewayPart | undefined {
  if (gateway.Kind === 'ingress-gateway' || gateway.Kind === 'api-gateway') {
    const part = readEdgeGateway(gateway.Kind, gateway, reads);
    return part && { snapshot: { ...EMPTY, Edge: part.Edge }, upstreams: part.upstreams };
  }
  if (gateway.Kind === 'mesh-gateway') {
    const peering = readPeeringPart(gateway.Service, reads);
    const services = readPassthroughs(peering?.passthroughs ?? [], reads);
    const servers = readExposedServers(gateway, reads);
    if (peering === undefined || services === undefined || servers === undefined) return undefined;
    const { exports: Exports, upstreams, leaf } = peering;
    return { snapshot: { ...EMPTY, Passthroughs: [...services, ...servers], Exports }, upstreams, leaf };
  }
  const Terminated = readTerminated(gateway.Service, reads);
  return Terminated && { snapshot: { ...EMPTY, Terminated }, upstreams: [] };
}
