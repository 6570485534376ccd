import { type Backoff, backoffMs, doneWithin, TokenBucket } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type AclReplicationStatus, LictorError, type Random, type Secret, type ServerRpc, sleep, type Timer } from '@lictor/protocol';
import type { LeaderTask, LeaderTaskDeps } from '../../consensus/leader-task.ts';
import { ACL_REPLICATE } from '../../fsm/commands/acl-replication.ts';
import type { ServerAclConfig } from '../config.ts';
import { rejected } from '../rows.ts';
import { ZERO_TIME } from '../token-writer.ts';
import { changeBatches, type FetchReplicas, listReplicas } from './changes.ts';

export interface ReplicatorDeps extends LeaderTaskDeps {
  readonly random: Random;
  /** Carries calls to the primary datacenter. */
  readonly server: ServerRpc;
  readonly replicationToken: () => Secret;
}

// Consul's rates: one round per second with bursts of five, and 100 log entries per second.
const ROUND_RATE = { perSecond: 1, burst: 5 };
const BATCH_INTERVAL_MS = 10;
const BACKOFF: Backoff = { firstMs: 1000, maxMs: 120_000 };
/** The longest wait of the blocking query, so that the datacenters are compared at least this often. */
const MAX_WAIT_MS = 60_000;
const TOKEN_CHECK_INTERVAL_MS = 1000;
const MAX_CATCH_UP_MS = 2000;

/** The replication status of the primary datacenter, which replicates nothing. */
export const NO_REPLICATION: AclReplicationStatus = {
  Enabled: false,
  Running: false,
  SourceDatacenter: '',
  ReplicationType: '',
  ReplicatedIndex: 0,
  ReplicatedRoleIndex: 0,
  ReplicatedTokenIndex: 0,
  LastSuccess: ZERO_TIME,
  LastError: ZERO_TIME,
  LastErrorMessage: '',
};

/**
 * Copies the primary datacenter's policies, roles and global tokens. Each round waits for a change with a blocking query and compares the hashes
 * of all rows, so its result does not depend on indexes or on earlier rounds.
 */
export class AclReplicator implements LeaderTask {
  readonly #config: ServerAclConfig;
  readonly #deps: ReplicatorDeps;
  #status: AclReplicationStatus;
  /** Aborts the replication loop, which is restarted when the replication token changes. */
  #rounds: AbortController | undefined;
  #tokenCheck: Timer | undefined;
  /** The number of rounds that have failed in a row. */
  #failures = 0;
  /** The primary's index that each caller of `catchUp` waits for, by the function that resumes the caller. */
  readonly #waiting = new Map<() => void, number>();
  #endPause = (): void => undefined;

  constructor(config: ServerAclConfig, deps: ReplicatorDeps) {
    this.#config = config;
    this.#deps = deps;
    const ReplicationType = config.replicatesTokens ? 'tokens' : 'policies';
    this.#status = { ...NO_REPLICATION, Enabled: true, SourceDatacenter: config.primaryDatacenter, ReplicationType };
  }

  get status(): AclReplicationStatus {
    return { ...this.#status, Running: this.#rounds !== undefined };
  }

  start(): void {
    if (this.#rounds !== undefined) return;
    const token = this.#deps.replicationToken();
    this.#rounds = new AbortController();
    this.#failures = 0;
    this.#restartWhenReplaced(token);
    void this.#run(token, this.#rounds.signal);
  }

  stop(): void {
    this.#rounds?.abort();
    this.#rounds = undefined;
    this.#tokenCheck?.cancel();
    this.#endPause();
    this.#release(Infinity);
  }

  /**
   * Waits briefly until the primary's write with this index has been replicated. It never rejects, because the write itself has succeeded.
   */
  async catchUp(primaryIndex: number): Promise<void> {
    if (this.#rounds === undefined || (this.#failures === 0 && this.#status.ReplicatedIndex >= primaryIndex)) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.set(resolve, primaryIndex);
    this.#endPause();
    await doneWithin(this.#deps.clock, MAX_CATCH_UP_MS, promise);
    this.#waiting.delete(resolve);
  }

  #restartWhenReplaced(token: Secret): void {
    this.#tokenCheck = this.#deps.clock.setTimer(TOKEN_CHECK_INTERVAL_MS, () => {
      if (this.#deps.replicationToken().reveal() === token.reveal()) return this.#restartWhenReplaced(token);
      this.stop();
      this.start();
    });
  }

  async #run(token: Secret, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const rounds = new TokenBucket(ROUND_RATE);
    let knownIndex = 0;
    while (!signal.aborted) {
      const outcome = await this.#round(knownIndex, token, signal).catch((thrown: unknown) => LictorError.from(thrown));
      if (signal.aborted) return;
      if (outcome instanceof LictorError) {
        knownIndex = 0;
        this.#noteFailure(outcome);
        await this.#pause(backoffMs(BACKOFF, this.#failures, random));
        continue;
      }
      knownIndex = outcome;
      this.#noteSuccess(outcome);
      const nowMs = clock.monotonic();
      // A round that `catchUp` has brought forward finds the bucket empty, and takes no token so as not to delay later rounds.
      rounds.take(nowMs);
      await this.#pause(rounds.waitMs(nowMs));
    }
  }

  /** Returns the index of the primary that this datacenter has reached. */
  async #round(knownIndex: number, token: Secret, signal: AbortSignal): Promise<number> {
    const { clock, server } = this.#deps;
    if (token.isEmpty) throw rejected('this server has no replication token: set acl.tokens.replication');
    const options = { token, signal, datacenter: this.#config.primaryDatacenter };
    const query = { minIndex: knownIndex, maxWaitMs: MAX_WAIT_MS };
    const remote = await server.call('ACL.ReplicaList', { hasTokens: this.#config.replicatesTokens, knownIndex }, { ...options, query });
    const readRows: FetchReplicas = async (kind, ids) => (await server.call('ACL.ReplicaRead', { kind, ids }, options)).value;
    let nextBatchMs = -Infinity;
    // The local list always includes tokens, so that tokens left over from a time with token replication are deleted.
    for await (const changes of changeBatches(listReplicas(this.#deps.reader(), true), remote.value, readRows, new SliceQueue(clock))) {
      const delayMs = nextBatchMs - clock.monotonic();
      if (delayMs > 0) await sleep(clock, delayMs, signal);
      signal.throwIfAborted();
      nextBatchMs = clock.monotonic() + BATCH_INTERVAL_MS;
      await this.#deps.propose(ACL_REPLICATE, { changes });
    }
    return remote.meta.index;
  }

  /** Pauses between two rounds. A call of `catchUp` ends the pause early. */
  async #pause(delayMs: number): Promise<void> {
    if (delayMs <= 0 || this.#waiting.size > 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#endPause = resolve;
    await doneWithin(this.#deps.clock, delayMs, promise);
  }

  #noteSuccess(index: number): void {
    this.#failures = 0;
    this.#update({
      ReplicatedIndex: index,
      ReplicatedRoleIndex: index,
      ReplicatedTokenIndex: this.#config.replicatesTokens ? index : 0,
      LastSuccess: new Date(this.#deps.clock.now()).toISOString(),
    });
    this.#release(index);
  }

  #noteFailure(error: LictorError): void {
    this.#failures++;
    this.#deps.logger.warn('ACL replication failed; retrying', { error });
    this.#update({ LastError: new Date(this.#deps.clock.now()).toISOString(), LastErrorMessage: error.message });
    this.#release(Infinity);
  }

  #update(change: Partial<AclReplicationStatus>): void {
    const { metrics } = this.#deps;
    this.#status = { ...this.#status, ...change };
    const health = this.#failures === 0 ? 1 : 0;
    const index = this.#status.ReplicatedIndex;
    metrics.setGauge('leader.replication.acl-policies.status', health);
    metrics.setGauge('leader.replication.acl-policies.index', index);
    metrics.setGauge('leader.replication.acl-roles.status', health);
    metrics.setGauge('leader.replication.acl-roles.index', index);
    if (!this.#config.replicatesTokens) return;
    metrics.setGauge('leader.replication.acl-tokens.status', health);
    metrics.setGauge('leader.replication.acl-tokens.index', index);
  }

  #release(throughIndex: number): void {
    for (const [resume, index] of this.#waiting) {
      if (index > throughIndex) continue;
      this.#waiting.delete(resume);
      resume();
    }
  }
}
