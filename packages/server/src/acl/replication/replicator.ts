import { SliceQueue } from '@lictor/base/system';
import { type AclReplicationStatus, type AclRole, type AclToken, rejected, type Secret } from '@lictor/protocol/internal';
import { ACL_REPLICATE, type ReplicatedChange } from '../../fsm/commands/acl.ts';
import { createBatchPacer } from '../../replication/batches.ts';
import {
  MAX_ROUND_WAIT_MS,
  type Replication,
  type ReplicationProgress,
  type ReplicatorDeps,
  type RoundResult,
} from '../../replication/loop.ts';
import { refusalOf, roundResultOf } from '../../replication/refusals.ts';
import { aclRolesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import type { ServerAclConfig } from '../config.ts';
import { followLinks } from '../links.ts';
import { changeBatches, type FetchReplicas, listReplicas } from './changes.ts';

/** The answer of GET /v1/acl/replication. `config` is undefined in the primary datacenter, which replicates nothing. */
export function aclReplicationStatus(config: ServerAclConfig | undefined, progress: ReplicationProgress): AclReplicationStatus {
  const { Running, ReplicatedIndex, ...outcomes } = progress;
  const hasTokens = config?.replicatesTokens === true;
  const type = hasTokens ? 'tokens' : 'policies';
  return {
    Enabled: config !== undefined,
    Running,
    SourceDatacenter: config?.primaryDatacenter ?? '',
    ReplicationType: config === undefined ? '' : type,
    ReplicatedIndex,
    ReplicatedRoleIndex: ReplicatedIndex,
    ReplicatedTokenIndex: hasTokens ? ReplicatedIndex : 0,
    ...outcomes,
  };
}

/**
 * Copies the primary datacenter's policies, roles and global tokens. Each round waits for a change with a blocking query and compares the hashes
 * of all rows, so its result does not depend on indexes or on earlier rounds.
 */
export class AclReplicator implements Replication {
  readonly name = 'ACL';
  readonly #config: ServerAclConfig;
  readonly #deps: ReplicatorDeps;

  constructor(config: ServerAclConfig, deps: ReplicatorDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  async round(knownIndex: number, token: Secret, signal: AbortSignal): Promise<RoundResult> {
    const { clock, server } = this.#deps;
    if (token.isEmpty) throw rejected('this server has no replication token: set acl.tokens.replication');
    const options = { token, signal, datacenter: this.#config.primaryDatacenter };
    const query = { minIndex: knownIndex, maxWaitMs: MAX_ROUND_WAIT_MS };
    const remote = await server.call('ACL.ReplicaList', { hasTokens: this.#config.replicatesTokens, knownIndex }, { ...options, query });
    const readRows: FetchReplicas = async (kind, ids) => (await server.call('ACL.ReplicaRead', { kind, ids }, options)).value;
    const pace = createBatchPacer(clock, signal);
    const propose = (changes: readonly ReplicatedChange[]) => refusalOf(pace().then(() => this.#deps.propose(ACL_REPLICATE, { changes })));
    // The local list always includes tokens, so that tokens left over from a time with token replication are deleted.
    const batches = changeBatches(listReplicas(this.#deps.reader(), true), remote.value, readRows, new SliceQueue(clock));
    return roundResultOf(remote.meta.index, await applyAccepted(batches, propose, () => this.#deps.reader()));
  }

  measure(isHealthy: boolean, index: number): void {
    const { metrics } = this.#deps;
    const health = Number(isHealthy);
    metrics.setGauge('leader.replication.acl-policies.status', health);
    metrics.setGauge('leader.replication.acl-policies.index', index);
    metrics.setGauge('leader.replication.acl-roles.status', health);
    metrics.setGauge('leader.replication.acl-roles.index', index);
    if (!this.#config.replicatesTokens) return;
    metrics.setGauge('leader.replication.acl-tokens.status', health);
    metrics.setGauge('leader.replication.acl-tokens.index', index);
  }
}

/**
 * Applies each batch, or else its changes one by one. A row that links to a refused policy or role is left out too, because it would lack
 * the `deny` rules of that link. For the same reason, nothing is deleted that the stored copy of such a row links to.
 * @returns a sentence about each change that was left out
 */
async function applyAccepted(
  batches: AsyncIterable<readonly ReplicatedChange[]>,
  propose: (changes: readonly ReplicatedChange[]) => Promise<string | undefined>,
  reader: () => StateReader,
): Promise<readonly string[]> {
  const refusals = new Map<string, string>();
  const keptLinks = new Set<string>();
  const obstacleOf = ({ deleted, role, token }: ReplicatedChange): string | undefined => {
    if (deleted && keptLinks.has(`${deleted.kind} ${deleted.id}`)) return 'a skipped row still links to it';
    const link = linksOf(role ?? token).find((each) => refusals.has(each));
    return link && `it links to ${link}`;
  };
  for await (const batch of batches) {
    if (!batch.some(obstacleOf) && (await propose(batch)) === undefined) continue;
    for (const change of batch) {
      const problem = obstacleOf(change) ?? (await propose([change]));
      if (problem === undefined) continue;
      refusals.set(subjectOf(change), problem);
      for (const link of storedLinksOf(reader(), change)) keptLinks.add(link);
    }
  }
  return Array.from(refusals, ([subject, problem]) => `cannot write ${subject}: ${problem}`);
}

function subjectOf({ deleted, policy, role, token }: ReplicatedChange): string {
  if (policy) return `policy ${policy.ID}`;
  if (role) return `role ${role.ID}`;
  return token ? `token ${token.AccessorID}` : `the deletion of ${deleted?.id}`;
}

/** Returns the links of the row that a change would replace, including those of a token's roles. */
function storedLinksOf(reader: StateReader, { role, token }: ReplicatedChange): readonly string[] {
  if (role) return linksOf(reader.get(aclRolesTable, rowKey(role.ID)));
  const stored = token && reader.get(aclTokensTable, rowKey(token.AccessorID));
  return [stored, ...followLinks(reader, aclRolesTable, stored?.Roles ?? [])].flatMap(linksOf);
}

/** Returns the policies and roles that a row links to, as `subjectOf` names them. */
function linksOf(row: AclRole | AclToken | undefined): readonly string[] {
  const [policies, roles] = [row?.Policies ?? [], row !== undefined && 'Roles' in row ? row.Roles : []];
  return [...policies.map(({ ID }) => `policy ${ID}`), ...roles.map(({ ID }) => `role ${ID}`)];
}
