import { isDeepStrictEqual } from 'node:util';
import { LIVENESS_CHECK_ID } from '@lictor/mesh/internal';
import { type HealthCheck, NO_TOKEN, type Node, type NodeService } from '@lictor/protocol/internal';
import type { LocalState } from '../local/index.ts';
import { isSameCheck, isSameService } from './content.ts';

/** The node's row as this agent registers it. */
export interface NodeInfo {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly datacenter: string;
  readonly taggedAddresses: Readonly<Record<string, string>>;
  readonly locality?: Readonly<Record<string, string>> | undefined;
  readonly meta: Readonly<Record<string, string>>;
}

/** The catalog's rows of this node. */
export interface RemoteNode {
  readonly node: Node | null;
  readonly services: Readonly<Record<string, NodeService>>;
  readonly checks: readonly HealthCheck[];
}

/**
 * Anti-entropy never removes these two rows: servers register their own service, and the leader writes the liveness check of every node.
 */
const SERVER_SERVICE_ID = 'consul';
/** Earlier releases could store rows without an ID. They stay too, because a deregistration without an ID removes the whole node. */
const NO_ID = '';
const RESERVED_TAG_PREFIX = 'consul-';

/**
 * Marks the differences between the agent and the catalog. The agent's rows take precedence: rows that only the catalog has are marked for
 * removal. The agent adopts tags of services with `EnableTagOverride`, and addresses that servers assign.
 */
export function compareWithCatalog(state: LocalState, info: NodeInfo, remote: RemoteNode): void {
  state.ownsNode = remote.node?.ID === info.id;
  if (!isSameNode(info, remote.node)) state.isNodeInSync = false;
  compareServices(state, remote.services);
  compareChecks(state, remote.checks);
}

function isSameNode(info: NodeInfo, node: Node | null): boolean {
  if (node === null || node.ID !== info.id || node.Address !== info.address) return false;
  return (
    isDeepStrictEqual({ ...node.TaggedAddresses }, { ...info.taggedAddresses }) &&
    isDeepStrictEqual({ ...node.Meta }, { ...info.meta }) &&
    isDeepStrictEqual({ ...node.Locality }, { ...info.locality })
  );
}

function compareServices(state: LocalState, remote: Readonly<Record<string, NodeService>>): void {
  for (const [id, record] of state.services) {
    const known = Object.hasOwn(remote, id) ? remote[id] : undefined;
    if (known === undefined) {
      record.isInSync = false;
      continue;
    }
    if (record.isDeleted) continue;
    const adopted = adoptFromCatalog(record.service, known);
    if (adopted !== record.service) state.adoptService(record, adopted);
    record.isInSync = isSameService(record.service, known);
  }
  for (const [id, service] of Object.entries(remote)) {
    if (state.services.has(id) || id === SERVER_SERVICE_ID || id === NO_ID) continue;
    state.services.set(id, { service, token: NO_TOKEN, source: 'api', isInSync: false, isDeleted: true });
  }
}

function adoptFromCatalog(local: NodeService, remote: NodeService): NodeService {
  const tags = local.EnableTagOverride && !isDeepStrictEqual(local.Tags, remote.Tags) ? remote.Tags : local.Tags;
  const assigned = Object.entries(remote.TaggedAddresses ?? {}).filter(
    ([tag, address]) => tag.startsWith(RESERVED_TAG_PREFIX) && !isDeepStrictEqual(local.TaggedAddresses?.[tag], address),
  );
  if (tags === local.Tags && assigned.length === 0) return local;
  return {
    ...local,
    Tags: tags,
    TaggedAddresses: assigned.length === 0 ? local.TaggedAddresses : { ...local.TaggedAddresses, ...Object.fromEntries(assigned) },
  };
}

function compareChecks(state: LocalState, remote: readonly HealthCheck[]): void {
  const byId = new Map(remote.map((check) => [check.CheckID, check]));
  for (const [id, record] of state.checks) {
    const known = byId.get(id);
    if (known === undefined) record.isInSync = false;
    else if (!record.isDeleted) {
      // A change of the output whose sync is deferred must not mark the check as out of sync before its timer fires.
      const local = record.deferred === undefined ? record.check : { ...record.check, Output: known.Output };
      record.isInSync = isSameCheck(local, known);
    }
  }
  for (const check of remote) {
    if (state.checks.has(check.CheckID) || check.CheckID === LIVENESS_CHECK_ID || check.ServiceID === SERVER_SERVICE_ID) continue;
    if (check.CheckID === NO_ID) continue;
    state.checks.set(check.CheckID, { check, token: NO_TOKEN, source: 'api', isInSync: false, isDeleted: true });
  }
}
