import { type ConfigEntry, type GatewaySnapshot, isSameName, type NodeService } from '@lictor/protocol';
import { readPassthroughs } from './mesh-gateway.ts';
import { needed, readEntry, type SnapshotReads } from './reads.ts';
import { readTerminated } from './terminating-gateway.ts';

/** A gateway's own part of the snapshot, and the services that are its upstreams. */
export interface GatewayPart {
  readonly snapshot: Omit<GatewaySnapshot, 'Addresses'>;
  readonly destinations: readonly string[];
}

type Names = readonly { readonly Name: string }[] | null;
type RouteEntry = ConfigEntry & {
  readonly Parents?: Names;
  readonly Services?: Names;
  readonly Rules?: readonly { readonly Services?: Names }[] | null;
};

const EMPTY: GatewayPart['snapshot'] = { Entry: null, Links: [], Routes: [], Terminated: [], Passthroughs: [] };

export function readGateway(gateway: NodeService, reads: SnapshotReads): GatewayPart | undefined {
  if (gateway.Kind === 'mesh-gateway') return readMeshGateway(reads);
  return gateway.Kind === 'api-gateway' ? readApiGateway(gateway, reads) : readLinkedGateway(gateway, reads);
}

function readLinkedGateway({ Kind, Service }: NodeService, reads: SnapshotReads): GatewayPart | undefined {
  const Entry = readEntry(Kind, Service, reads);
  const all = needed(reads.read('Catalog.GatewayServices', { gateway: Service }, { token: reads.token }));
  if (Entry === undefined || all === undefined) return undefined;
  const Links = all.filter(({ GatewayKind }) => GatewayKind === Kind);
  const names = Links.map((link) => link.Service.Name);
  if (Kind === 'ingress-gateway') return { snapshot: { ...EMPTY, Entry, Links }, destinations: names };
  const Terminated = readTerminated(Service, reads);
  return Terminated && { snapshot: { ...EMPTY, Terminated }, destinations: [] };
}

function readApiGateway({ Kind, Service }: NodeService, reads: SnapshotReads): GatewayPart | undefined {
  const Entry = readEntry(Kind, Service, reads);
  const [http, tcp] = ['http-route', 'tcp-route'].map((kind) => needed(reads.read('ConfigEntry.List', { kind }, { token: reads.token })));
  if (Entry === undefined || http === undefined || tcp === undefined) return undefined;
  const Routes = ([...http, ...tcp] as RouteEntry[]).filter(({ Parents }) => Parents?.some(({ Name }) => isSameName(Name, Service)));
  const services = Routes.flatMap((route) => [route, ...(route.Rules ?? [])]).flatMap(({ Services }) => Services ?? []);
  return { snapshot: { ...EMPTY, Entry, Routes }, destinations: services.map(({ Name }) => Name) };
}

function readMeshGateway(reads: SnapshotReads): GatewayPart | undefined {
  const Passthroughs = readPassthroughs(reads);
  return Passthroughs && { snapshot: { ...EMPTY, Passthroughs }, destinations: [] };
}
