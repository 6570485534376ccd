import { LIVENESS_CHECK_ID } from '@lictor/mesh/internal';
import { foldName } from '@lictor/protocol/internal';
import type { Cluster } from '../cluster.ts';
import type { Problem } from '../task.ts';
import { type CatalogCheck, type CatalogNode, COPY_MARK, kindOf, livenessOf, servicesOf } from './nodes.ts';

// This file decides which copies one cluster should have of the other's nodes.
//
// A copy has another name than its node. So it never competes with the agent that arrives under that name, nor with the leader, which keeps
// removing the node of a member that has left. For the same reason its liveness check has another ID.

const COPIED_LIVENESS_ID = 'lictor-migrate-liveness';

export interface Copies {
  readonly wanted: readonly { readonly node: CatalogNode; readonly present: CatalogNode | undefined }[];
  /** The names of the copies whose nodes are gone. */
  readonly obsolete: readonly string[];
  readonly problems: readonly Problem[];
}

/**
 * 1. Only nodes of agents are copied, so a copy is never copied back.
 * 2. Only copies are changed or removed.
 * 3. A failed node is copied as failed, unless its agent now runs on the target.
 */
export function findCopies(from: Cluster['name'], source: readonly CatalogNode[], target: readonly CatalogNode[]): Copies {
  const byName = new Map(target.map((node) => [foldName(node.Node), node]));
  const hasMoved = (node: CatalogNode): boolean => {
    const there = byName.get(foldName(node.Node));
    return livenessOf(node) === 'critical' && there !== undefined && livenessOf(there) === 'passing';
  };
  const candidates = source
    .filter((node) => kindOf(node) === 'agent' && !hasMoved(node))
    .map((node) => copyOf(node, from))
    .filter(({ Services }) => Services.length > 0)
    .map((node) => ({ node, present: byName.get(foldName(node.Node)) }));
  const isFree = ({ present }: Copies['wanted'][number]): boolean => present === undefined || kindOf(present) === 'copy';
  const names = new Set(candidates.map(({ node }) => foldName(node.Node)));
  return {
    wanted: candidates.filter(isFree),
    obsolete: target.filter((node) => kindOf(node) === 'copy' && !names.has(foldName(node.Node))).map(({ Node }) => Node),
    problems: candidates
      .filter((each) => !isFree(each))
      .map(({ node }) => ({ what: node.Node, why: 'a node that is no copy has this name' })),
  };
}

function copyOf(node: CatalogNode, from: Cluster['name']): CatalogNode {
  const origin = from.toLowerCase();
  // A mesh gateway reaches only the datacenters and peers of its own cluster, so the other cluster must not send calls to it.
  const Services = servicesOf(node).filter(({ Kind }) => Kind !== 'mesh-gateway');
  const ids = new Set(['', ...Services.map(({ ID }) => foldName(ID))]);
  return {
    ...node,
    ID: '',
    Node: `${node.Node}-via-${origin}`,
    Meta: { ...node.Meta, [COPY_MARK]: origin },
    Services,
    Checks: node.Checks.filter(({ ServiceID }) => ids.has(foldName(ServiceID))).map(resultOf),
  };
}

/** The definition is left out, because only the node's agent runs the check. */
function resultOf({ CheckID, Name, Status, Notes, Output, ServiceID }: CatalogCheck): CatalogCheck {
  return { CheckID: CheckID === LIVENESS_CHECK_ID ? COPIED_LIVENESS_ID : CheckID, Name, Status, Notes, Output, ServiceID };
}
