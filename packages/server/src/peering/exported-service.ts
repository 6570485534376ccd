import { compileChain, isHttpLike } from '@lictor/mesh/internal';
import { type CheckServiceNode, foldName, LictorError } from '@lictor/protocol/internal';
import type { ExportedInstance } from '../fsm/catalog/imported.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { isMeshName } from '../queries/exports.ts';
import { findGatewaysOf } from '../queries/gateway-links.ts';
import { findMeshGateways, wanAddressOf, withHealth } from '../queries/peering-addresses.ts';
import type { ServiceOffer } from '../state/tables/peerings.ts';
import { servicesTable } from '../state/tables/services.ts';
import type { StateReader } from '../state/types.ts';
import { MAX_IDENTITIES } from './limits.ts';

const OUTSIDE_THE_MESH = { Protocol: 'tcp', Identities: [] };

/** Reads an exported service with its instances. For a service in the mesh it adds the mesh gateways through which peers call it. */
export function readExportedService(
  reader: StateReader,
  Service: string,
  Consumer: string,
  datacenter: string,
): { readonly offer: ServiceOffer; readonly sources: readonly CheckServiceNode[] } {
  const offer = { Service, Consumer, ...readMeshOffer(reader, Service, datacenter) };
  const rows = [...reader.find(servicesTable, 'service', foldName(Service))].filter(({ Kind }) => Kind === '');
  return { offer, sources: [...(offer.Identities.length === 0 ? [] : findMeshGateways(reader)), ...withHealth(reader, rows)] };
}

function readMeshOffer(reader: StateReader, service: string, datacenter: string): Pick<ServiceOffer, 'Protocol' | 'Identities'> {
  if (!isMeshName(service)) return OUTSIDE_THE_MESH;
  try {
    const chain = compileChain({ service, datacenter, trustDomain: 'consul', lookUp: (kind, name) => readConfigEntry(reader, kind, name) });
    const [proxy] = reader.find(servicesTable, 'connect', foldName(service));
    const [gateway] = findGatewaysOf(reader, 'terminating-gateway', service);
    if (chain.Default === true && proxy === undefined && gateway === undefined) return OUTSIDE_THE_MESH;
    // The mesh gateway terminates HTTP and routes the request itself, so the peer needs no identities of the chain's targets.
    if (isHttpLike(chain.Protocol)) return { Protocol: chain.Protocol, Identities: [service] };
    const targets = Object.values(chain.Targets).flatMap((target) => (target.Peer === undefined ? target.Service : []));
    return { Protocol: 'tcp', Identities: [...new Set([service, ...targets])].filter(isMeshName).slice(0, MAX_IDENTITIES) };
  } catch (error) {
    // A discovery chain that does not compile has no targets, so the service is exported as one outside the mesh.
    if (error instanceof LictorError) return OUTSIDE_THE_MESH;
    throw error;
  }
}

export function toExportedInstance(service: string, source: CheckServiceNode): ExportedInstance {
  const { CreateIndex: _created, ModifyIndex: _modified, ...Node } = source.Node;
  const { Kind, ID, Address, Port, TaggedAddresses, Tags, Meta, Weights } = source.Service;
  const Status = (['critical', 'warning'] as const).find((status) => source.Checks.some((check) => check.Status === status)) ?? 'passing';
  const shared = { Node, Weights, Status } as const;
  if (Kind === 'mesh-gateway') {
    const { host, port } = wanAddressOf(source);
    return {
      ...shared,
      ID: `${service}-sidecar-proxy-${ID}`,
      IsGateway: true,
      Address: host,
      Port: port,
      TaggedAddresses: null,
      Tags: [],
      Meta: null,
    };
  }
  // The virtual IP is not exported, because the peer assigns the same address to another service.
  const tagged = TaggedAddresses && Object.fromEntries(Object.entries(TaggedAddresses).filter(([tag]) => tag !== 'consul-virtual'));
  return { ...shared, ID, IsGateway: false, Address, Port, TaggedAddresses: tagged, Tags, Meta };
}
