import {
  type ConfigEntry,
  type GatewaySnapshot,
  isSameName,
  type MeshEndpoint,
  type NodeService,
  type TerminatedService,
} from '@lictor/protocol';
import { translateCheckedInstances } from '../addresses/translate-results.ts';
import { endpointsOf } from './endpoints.ts';
import { readInbound } from './inbound.ts';
import { needed, readEntry, type SnapshotReads } from './reads.ts';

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

const EMPTY: GatewayPart['snapshot'] = { Entry: null, Links: [], Routes: [], Terminated: [], RemoteGateways: [] };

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
  // A service joins when all its answers are there, so that it delays no intention of the others.
  const Terminated = names.filter(reads.mayRepresent).flatMap((name) => readTerminated(name, reads) ?? []);
  return { snapshot: { ...EMPTY, Entry, Links, Terminated }, destinations: [] };
}

function readTerminated(service: string, reads: SnapshotReads): TerminatedService | undefined {
  const { read, token, config } = reads;
  const options = { token, datacenter: config.datacenter };
  const Leaf = read('ConnectCA.Leaf', { service }, options).value;
  const central = read('ConfigEntry.ResolveServiceConfig', { service, upstreams: [] }, options).value;
  const instances = read('Health.ServiceNodes', { service }, options).value;
  const Inbound = readInbound(service, central?.proxyConfig, false, reads);
  return Leaf && Inbound && instances && { Service: service, Leaf, Inbound, Endpoints: endpointsOf(instances, service) };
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
  const { read, token, config } = reads;
  const services = needed(read('Catalog.ListServices', { filter: 'ServiceKind == ""' }, { token }));
  const datacenters = needed(read('Catalog.ListDatacenters', {}, { token }));
  if (services === undefined || datacenters === undefined) return undefined;
  const others = datacenters.filter((name) => name !== config.datacenter).sort();
  return {
    snapshot: { ...EMPTY, RemoteGateways: others.flatMap((name) => readGatewaysOf(name, reads)) },
    destinations: Object.keys(services),
  };
}

/** A datacenter that has not answered has no gateways yet, so that it holds up nothing else. */
function readGatewaysOf(datacenter: string, { read, token, config }: SnapshotReads): readonly MeshEndpoint[] {
  const names = read('Catalog.ListServices', { filter: 'ServiceKind == "mesh-gateway"' }, { token, datacenter }).value;
  return Object.keys(names ?? {}).flatMap((service) => {
    const { value = [] } = read('Health.ServiceNodes', { service, filter: 'Service.Kind == "mesh-gateway"' }, { token, datacenter });
    return endpointsOf(
      translateCheckedInstances({ datacenter: config.datacenter, translateWanAddresses: true }, datacenter, value),
      service,
    );
  });
}
