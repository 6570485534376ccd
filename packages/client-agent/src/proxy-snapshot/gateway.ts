import { listenHosts, OpaqueConfig } from '@lictor/mesh/internal';
import type { EdgeKind, GatewayAddress, GatewaySnapshot, IssuedCert, NodeService } from '@lictor/protocol/internal';
import { readExposedServers, readPassthroughs } from './mesh-gateway.ts';
import { readPeeringPart } from './peering-gateway.ts';
import { allReady, mapReady, PENDING, type ReadResult, readyOrThrow, type SnapshotReads } from './reads.ts';
import { readTerminated } from './terminating-gateway.ts';
import type { WantedUpstream } from './upstreams.ts';
import { noteWithheldServices } from './withheld-services.ts';

/** A gateway's own part of the snapshot, and the services that are its upstreams. */
export interface GatewayPart {
  readonly snapshot: Omit<GatewaySnapshot, 'Addresses' | 'Problems'>;
  readonly upstreams: readonly WantedUpstream[];
  /** Replaces the leaf of the gateway's service. */
  readonly leaf?: IssuedCert | undefined;
}

const EMPTY: GatewayPart['snapshot'] = { Terminated: [], Passthroughs: [] };

/** Consul still accepts the keys with `mesh_`, which date from the time when mesh gateways were the only kind. */
const BIND_KEY_PREFIXES = ['envoy_gateway', 'envoy_mesh_gateway'];

export function readGateway(gateway: NodeService, reads: SnapshotReads): ReadResult<GatewayPart> {
  if (gateway.Kind === 'ingress-gateway' || gateway.Kind === 'api-gateway') return readEdgeGateway(gateway.Kind, gateway, reads);
  if (gateway.Kind === 'mesh-gateway') return readMeshGateway(gateway, reads);
  return mapReady(readTerminated(gateway.Service, reads), (Terminated) => ({ snapshot: { ...EMPTY, Terminated }, upstreams: [] }));
}

/** The servers resolve an ingress or API gateway from one state of the config entries. The agent adds the leaf, whose key only it has. */
function readEdgeGateway(kind: EdgeKind, { Service, Proxy }: NodeService, reads: SnapshotReads): ReadResult<GatewayPart> {
  const { read, token, config } = reads;
  const options = { token, datacenter: config.datacenter };
  const answer = read('ConfigEntry.ResolveEdgeGateway', { kind, name: Service }, options);
  const resolved = readyOrThrow(answer);
  if (resolved.state === 'pending') return PENDING;
  const { Listeners, Problems, Upstreams, DnsNames } = resolved.value;
  const served = Upstreams.map((upstream) => upstream.Service);
  if (kind === 'ingress-gateway' && answer.isFiltered === true) noteWithheldServices(kind, Service, served, reads);
  const leaf = readyOrThrow(read('ConnectCA.Leaf', { service: Service, dnsNames: DnsNames }, options));
  const local = { Datacenter: '', IsQuery: false, gatewayMode: Proxy.MeshGateway.Mode };
  const upstreams = Upstreams.map(({ Service: Name, ...settings }) => ({ ...local, Name, ...settings }));
  return mapReady(leaf, (Leaf) => ({ snapshot: { ...EMPTY, Edge: { Listeners, Problems, Leaf } }, upstreams }));
}

function readMeshGateway(gateway: NodeService, reads: SnapshotReads): ReadResult<GatewayPart> {
  const peeringPart = readPeeringPart(gateway.Service, reads);
  const parts = allReady({
    peering: peeringPart,
    services: readPassthroughs(peeringPart.state === 'ready' ? peeringPart.value.passthroughs : [], reads),
    servers: readExposedServers(gateway, reads),
  });
  return mapReady(parts, ({ peering: { exports: Exports, upstreams, leaf }, services, servers }) => ({
    snapshot: { ...EMPTY, Passthroughs: [...services, ...servers], Exports },
    upstreams,
    leaf,
  }));
}

/** Where a gateway listens, ordered by name. Of several names for one address, the first stays. */
export function gatewayAddresses({ Address, Port, TaggedAddresses, Proxy }: NodeService, nodeAddress?: string): readonly GatewayAddress[] {
  const config = new OpaqueConfig(Proxy.Config, () => undefined);
  const isSet = (key: string): boolean => BIND_KEY_PREFIXES.some((prefix) => config.flag(`${prefix}_${key}`));
  const tagged = Object.entries(isSet('bind_tagged_addresses') ? (TaggedAddresses ?? {}) : {});
  const named = BIND_KEY_PREFIXES.flatMap((prefix) => config.namedBlocks(`${prefix}_bind_addresses`));
  return [
    ...(isSet('no_default_bind') ? [] : listenHosts(Address, nodeAddress).map((host) => addressOf('default', host, Port))),
    ...tagged.map(([name, each]) => addressOf(name, each.Address, each.Port)),
    ...named.map(([name, block]) => addressOf(name, block.text('address'), block.count('port'))),
  ]
    .sort((a, b) => Number(a.Name > b.Name) - Number(a.Name < b.Name))
    .filter((each, _, all) => each === all.find((other) => other.Host === each.Host && other.Port === each.Port));
}

function addressOf(Name: string, host: string | undefined, Port = 0): GatewayAddress {
  return { Name, Host: host || '0.0.0.0', Port };
}
