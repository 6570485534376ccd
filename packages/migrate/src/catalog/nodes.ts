import { LIVENESS_CHECK_ID } from '@lictor/mesh/internal';
import type { Cluster } from '../cluster.ts';
import type { Listing } from '../task.ts';

/** The key in a node's metadata that marks it as a copy. Its value is the name of the cluster that has the node's agent. */
export const COPY_MARK = 'lictor-migrate';
/** Every agent writes this key to its node, so it also tells an agent's node before the leader has added the liveness check. */
const AGENT_MARK = 'consul-network-segment';

/** The types below name only the fields that a sync reads. The others are passed on as they are. */
export interface CatalogService {
  readonly ID: string;
  readonly Service: string;
  readonly Kind?: string;
  readonly TaggedAddresses?: Readonly<Record<string, unknown>> | null;
  readonly Proxy?: { readonly Upstreams?: readonly { readonly CentrallyConfigured?: boolean }[] };
  readonly CreateIndex?: number;
  readonly ModifyIndex?: number;
}

export interface CatalogCheck {
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: string;
  readonly Notes: string;
  readonly Output: string;
  readonly ServiceID: string;
  readonly Node?: string;
  readonly CreateIndex?: number;
  readonly ModifyIndex?: number;
}

/** A node with all that is registered on it. */
export interface CatalogNode {
  readonly ID: string;
  readonly Node: string;
  readonly Address: string;
  readonly TaggedAddresses: Readonly<Record<string, string>> | null;
  readonly Meta: Readonly<Record<string, string>> | null;
  readonly Services: readonly CatalogService[];
  readonly Checks: readonly CatalogCheck[];
}

type DumpedNode = Omit<CatalogNode, 'Services' | 'Checks'> & {
  readonly PeerName?: string;
  readonly Services: CatalogNode['Services'] | null;
  readonly Checks: CatalogNode['Checks'] | null;
};

/** Lists the catalog by the endpoint of the web UI, the only one that has nodes, services and checks at one index. */
export function nodeListing(cluster: Cluster): Listing<CatalogNode> {
  return {
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.http.list<DumpedNode>('/v1/internal/ui/nodes', options);
      const own = value.filter(({ PeerName }) => !PeerName);
      return { meta, value: own.map((node) => ({ ...node, Services: node.Services ?? [], Checks: node.Checks ?? [] })) };
    },
  };
}

/** A node belongs to an `agent`, is the `copy` of such a node, or is `external`: registered through the catalog's API. */
export function kindOf(node: CatalogNode): 'agent' | 'copy' | 'external' {
  if (livenessOf(node) !== undefined) return 'agent';
  if (node.Meta?.[COPY_MARK] !== undefined) return 'copy';
  return node.Meta?.[AGENT_MARK] === undefined ? 'external' : 'agent';
}

export function livenessOf({ Checks }: CatalogNode): string | undefined {
  return Checks.find(({ CheckID }) => CheckID === LIVENESS_CHECK_ID)?.Status;
}

/** The services of a node, without the one by which clients find the servers of their own cluster. */
export function servicesOf({ Services }: CatalogNode): readonly CatalogService[] {
  return Services.filter(({ ID }) => ID !== 'consul');
}
