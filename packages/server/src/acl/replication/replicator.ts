import { SliceQueue } from '@lictor/base/system';
import { type AclReplicationStatus, rejected, type Secret } from '@lictor/protocol/internal';
import { ACL_REPLICATE } from '../../fsm/commands/acl.ts';
import { createBatchPacer } from '../../replication/batches.ts';
import {
  MAX_ROUND_WAIT_MS,
  type Replication,
  type ReplicationProgress,
  type ReplicatorDeps,
  type RoundResult,
} from '../../replication/loop.ts';
import type { ServerAclConfig } from '../config.ts';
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
    // The local list always includes tokens, so that tokens left over from a time with token replication are deleted.
    for await (const changes of changeBatches(listReplicas(this.#deps.reader(), true), remote.value, readRows, new SliceQueue(clock))) {
      await pace();
      await this.#deps.propose(ACL_REPLICATE, { changes });
    }
    return { index: remote.meta.index };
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
