import { foldName } from '@lictor/protocol/internal';
import { attemptEach, DeferredChange } from '../attempt.ts';
import { type CatalogNode, kindOf, nodeListing } from '../catalog/nodes.ts';
import { findRequests, makeRequests } from '../catalog/registrations.ts';
import { digestOf, type Row } from '../changes.ts';
import type { ReplicatedResource } from '../replicator.ts';
import { CONSISTENT, type Cluster } from '../cluster.ts';

export interface NodeRow extends Row {
  readonly node: CatalogNode;
}

export function externalRows(nodes: readonly CatalogNode[]): NodeRow[] {
  return nodes.filter((node) => kindOf(node) === 'external').map((node) => ({ id: foldName(node.Node), version: digestOf(node), node }));
}

/** Nodes without an agent. No agent will register them in Lictor, so they keep their names, and stay when the move is finished. */
export function externalNodeResource(lictor: Cluster): ReplicatedResource<NodeRow> {
  const { client } = lictor;
  const readNodes = async (): Promise<ReadonlyMap<string, CatalogNode>> =>
    new Map((await nodeListing(lictor).read(CONSISTENT)).value.map((node) => [foldName(node.Node), node]));
  return {
    name: 'external-nodes',
    listOwn: async () => {
      const { value } = await client.catalog.nodes(CONSISTENT);
      const external = new Set(externalRows([...(await readNodes()).values()]).map(({ id }) => id));
      return value.map(({ Node, CreateIndex }) => ({ id: foldName(Node), createIndex: CreateIndex })).filter(({ id }) => external.has(id));
    },
    apply: async ({ writes, removals }) => {
      const nodes = await readNodes();
      const write = async ({ id, node }: NodeRow): Promise<void> => {
        const present = nodes.get(id);
        if (present !== undefined && kindOf(present) !== 'external') throw new DeferredChange('an agent of Lictor has this name');
        await makeRequests(client, findRequests(node, present, new Map()), new Map());
      };
      const remove = async ({ id }: { readonly id: string }): Promise<void> => {
        const present = nodes.get(id);
        if (present !== undefined && kindOf(present) === 'external') await client.catalog.deregister({ Node: present.Node });
      };
      return [...(await attemptEach(writes, write)), ...(await attemptEach(removals, remove))];
    },
  };
}
