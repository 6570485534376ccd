import { compileChain } from '@lictor/mesh/internal';
import type { ChainOverrides, ChainTarget, ConfigEntry, DiscoveryChain, ImportedService } from '@lictor/protocol/internal';
import { type EndpointsByHealth, endpointsOf, mapEndpoints, NO_ENDPOINTS } from './endpoints.ts';
import { gatewaysFor, readMeshGateways } from './mesh-gateway.ts';
import { isUnanswered, type Outcome, type SnapshotReads } from './reads.ts';

/** The chain of an upstream that names a peer. It has one target and the exporter's protocol, because local config entries do not apply to it. */
export function readImportedChain(
  service: string,
  peer: string,
  { OverrideMeshGateway: MeshGateway, ...overrides }: ChainOverrides,
  { read, token, config }: SnapshotReads,
): Outcome<DiscoveryChain> {
  const imported = read('Peering.ImportedService', { peer, service }, { token });
  if (isUnanswered(imported)) return { value: undefined };
  const { value } = imported;
  const entries: Readonly<Record<string, object>> = {
    'service-defaults': { Protocol: value?.Protocol ?? 'tcp', MeshGateway },
    'service-resolver': { Redirect: { Service: service, Peer: peer } },
  };
  const chain = compileChain({
    service,
    datacenter: config.datacenter,
    trustDomain: value?.TrustBundle.TrustDomain ?? 'consul',
    overrides: { ...overrides, OverrideMeshGateway: MeshGateway },
    lookUp: (Kind, Name): ConfigEntry | undefined => entries[Kind] && { ...entries[Kind], Kind, Name, CreateIndex: 0, ModifyIndex: 0 },
  });
  return { value: value?.VirtualIP ? { ...chain, AutoVirtualIPs: [value.VirtualIP] } : chain };
}

/** The mesh gateways that lead to a target in a peer: the peer's gateways, or in the mode `local` those of this datacenter. */
export function readImportedTarget(
  { Service: service, Peer: peer = '', MeshGateway }: ChainTarget,
  reads: SnapshotReads,
): Outcome<EndpointsByHealth> & { readonly imported?: ImportedService } {
  const { read, token, config } = reads;
  const { value: imported, error } = read('Peering.ImportedService', { peer, service }, { token });
  const instances = read('Health.ServiceNodes', { service, connect: true, peer }, { token });
  const local = MeshGateway.Mode === 'local' ? readMeshGateways(config.datacenter, reads) : undefined;
  // The answer is null when the peer does not export the service.
  if (imported === null) return { value: NO_ENDPOINTS };
  if (imported === undefined || instances.value === undefined) return { value: undefined, error: error ?? instances.error };
  const remote = endpointsOf(instances.value, service);
  const gateways = local === undefined ? { value: remote } : gatewaysFor(local, remote);
  const {
    SNI: ServerName,
    Identities,
    TrustBundle: { TrustDomain, Datacenter },
  } = imported;
  const value =
    gateways.value &&
    mapEndpoints(gateways.value, (gateway) => ({
      ...gateway,
      Service: service,
      Datacenter,
      ServerName,
      Import: { TrustDomain, Identities },
    }));
  return { value, error: gateways.error, imported };
}
