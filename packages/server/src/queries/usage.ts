import type { Usage } from '@lictor/protocol/internal';
import { CONSUL_SERVICE, nodesTable, servicesTable } from '../state/tables/catalog.ts';
import { foldName } from '../state/tables/keys.ts';
import type { StateReader } from '../state/types.ts';

const NATIVE = 'connect-native';
/** The kinds of instances in the mesh, in the alphabetical order of Consul's JSON. */
const MESH_KINDS = ['api-gateway', NATIVE, 'connect-proxy', 'ingress-gateway', 'mesh-gateway', 'terminating-gateway'] as const;

/** Counts the nodes, services and instances in the catalog. */
export function countUsage(reader: StateReader): Usage {
  const connect: Record<string, number> = Object.fromEntries(MESH_KINDS.map((kind) => [kind, 0]));
  const names = new Set<string>();
  let instances = 0;
  let billable = 0;
  for (const { Service, Kind, Connect } of reader.scan(servicesTable)) {
    instances++;
    names.add(foldName(Service));
    const counted = Connect.Native ? NATIVE : Kind;
    if (counted in connect) connect[counted] = (connect[counted] ?? 0) + 1;
    // Proxies and gateways are not billable in Consul.
    if (Kind === '' && Service !== CONSUL_SERVICE) billable++;
  }
  return {
    Nodes: reader.count(nodesTable),
    Services: names.size,
    ServiceInstances: instances,
    ConnectServiceInstances: connect,
    BillableServiceInstances: billable,
  };
}

/** Counts the sidecars and gateways in the catalog. */
export function countProxies(reader: StateReader): number {
  let count = 0;
  for (const { Kind } of reader.scan(servicesTable)) if (Kind !== '') count++;
  return count;
}
