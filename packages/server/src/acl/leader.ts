import { shareCalls, type Timer } from '@lictor/base';
import type { AclReplicationStatus, AclToken, CallOptions, RpcRequest, RpcValue, WriteMethod, WriteReply } from '@lictor/protocol/internal';
import { type LeaderTask, type LeaderTaskDeps, RetriedTask } from '../consensus/leader-task.ts';
import { ACL_TOKEN_REAP, hasExpired } from '../fsm/commands/acl.ts';
import { hasFeature } from '../fsm/features.ts';
import { NO_PROGRESS, ReplicationLoop, type ReplicatorDeps } from '../replication/loop.ts';
import type { StateStore } from '../state/store.ts';
import { aclTokensTable, minuteOf } from '../state/tables/acl.ts';
import { writeBuiltIns } from './built-ins.ts';
import type { ServerAclConfig } from './config.ts';
import { aclReplicationStatus, AclReplicator } from './replication/replicator.ts';

export interface AclLeaderDeps extends ReplicatorDeps {
  readonly store: StateStore;
}

const INTERVAL_MS = 1000;
const BATCH_SIZE = 128;
/** When the clock has jumped further than this, one scan of all tokens is cheaper than a lookup for each minute. */
const MAX_MINUTES = 24 * 60;

/**
 * The leader's part of the ACL system. It writes the built-in policies and tokens in the primary datacenter, replicates ACLs in a secondary
 * one, and deletes expired tokens in both. During a rolling upgrade it waits until all servers have the feature `acls`.
 */
export class AclLeader implements LeaderTask {
  readonly config: ServerAclConfig;
  readonly isPrimary: boolean;
  readonly #deps: AclLeaderDeps;
  readonly #replicator: ReplicationLoop | undefined;
  readonly #tasks: readonly LeaderTask[];
  #awaitsFeature = false;
  readonly #writeBuiltIns = shareCalls(() => writeBuiltIns(this.config.initialManagementToken, this.#deps));

  constructor(config: ServerAclConfig, datacenter: string, deps: AclLeaderDeps) {
    this.config = config;
    this.isPrimary = config.primaryDatacenter === datacenter;
    this.#deps = deps;
    this.#replicator = this.isPrimary ? undefined : new ReplicationLoop(new AclReplicator(config, deps), deps);
    this.#tasks = [
      this.#replicator ?? new RetriedTask('initializing ACLs', () => this.initialize(), deps),
      new TokenReaper(this.isPrimary ? 'all' : 'local', deps),
    ];
    deps.store.onCommit(() => {
      // The tasks make proposals, which must not begin while a batch is being applied.
      if (this.#awaitsFeature) queueMicrotask(() => void this.#startWithFeature());
    });
  }

  /** Whether this datacenter stores tokens, which local tokens and auth methods need. */
  get hasTokens(): boolean {
    return this.isPrimary || this.config.replicatesTokens;
  }

  get replicationStatus(): AclReplicationStatus {
    return aclReplicationStatus(this.isPrimary ? undefined : this.config, this.#replicator?.progress ?? NO_PROGRESS);
  }

  start(): Promise<void> {
    this.#awaitsFeature = true;
    return this.#startWithFeature();
  }

  stop(): void {
    this.#awaitsFeature = false;
    for (const task of this.#tasks) task.stop();
  }

  /** Writes the built-ins that the primary datacenter lacks. Concurrent callers share one attempt. */
  initialize(): Promise<void> {
    return this.#writeBuiltIns();
  }

  /**
   * Forwards a write to the primary datacenter with the caller's token, and waits briefly for its replication, so that the caller can use
   * the result here. The reply carries an index of this datacenter, because a local read that waited for the primary's index might never
   * return.
   */
  async forwardToPrimary<M extends WriteMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<WriteReply<RpcValue<M>>> {
    const { server, store } = this.#deps;
    const reply = (await server.call(method, request, { ...options, datacenter: this.config.primaryDatacenter })) as WriteReply<
      RpcValue<M>
    >;
    if (this.hasTokens || !method.startsWith('ACL.Token')) await this.#replicator?.catchUp(reply.index);
    return { index: store.appliedIndex, value: reply.value };
  }

  async #startWithFeature(): Promise<void> {
    if (!this.#awaitsFeature || !hasFeature(this.#deps.store.plainReader(), 'acls')) return;
    this.#awaitsFeature = false;
    await Promise.all(this.#tasks.map(async (task) => task.start()));
  }
}

/** Deletes expired tokens. A new leader scans all tokens once, and afterwards looks only at tokens that expire in the current minute. */
class TokenReaper implements LeaderTask {
  /** A secondary datacenter leaves global tokens to the primary, whose deletions it replicates. */
  readonly #scope: 'all' | 'local';
  readonly #deps: LeaderTaskDeps;
  #timer: Timer | undefined;
  /** The earliest expiry minute of the tokens that were written since the last pass. An imported token may have expired long ago. */
  #writtenMinute = Infinity;

  constructor(scope: 'all' | 'local', deps: AclLeaderDeps) {
    this.#scope = scope;
    this.#deps = deps;
    deps.store.notifier.observe(aclTokensTable.name, (key) => {
      const minute = minuteOf(Date.parse(deps.store.plainReader().peek(aclTokensTable, key)?.ExpirationTime ?? ''));
      if (minute < this.#writtenMinute) this.#writtenMinute = minute;
    });
  }

  start(): void {
    if (this.#timer === undefined) this.#schedule(-Infinity);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** @param fromMinute the first minute to look at; tokens that expired earlier have been deleted */
  #schedule(fromMinute: number): void {
    this.#timer = this.#deps.clock.setTimer(INTERVAL_MS, () => void this.#reap(Math.min(fromMinute, this.#writtenMinute)));
  }

  async #reap(fromMinute: number): Promise<void> {
    const { clock, logger } = this.#deps;
    const timer = this.#timer;
    const isCurrent = (): boolean => this.#timer === timer;
    const nowMs = clock.now();
    this.#writtenMinute = Infinity;
    const ids = this.#candidates(fromMinute, minuteOf(nowMs))
      .filter((token) => hasExpired(token, nowMs) && (token.Local || this.#scope === 'all'))
      .map(({ AccessorID }) => AccessorID);
    try {
      while (ids.length > 0 && isCurrent()) await this.#deps.propose(ACL_TOKEN_REAP, { ids: ids.splice(-BATCH_SIZE) });
      if (isCurrent()) this.#schedule(minuteOf(nowMs));
    } catch (error) {
      logger.warn('could not delete expired ACL tokens; retrying', { error });
      if (isCurrent()) this.#schedule(fromMinute);
    }
  }

  #candidates(fromMinute: number, toMinute: number): AclToken[] {
    const reader = this.#deps.reader();
    if (toMinute - fromMinute > MAX_MINUTES) return [...reader.scan(aclTokensTable)];
    const minutes = Array.from({ length: toMinute - fromMinute + 1 }, (_, offset) => String(fromMinute + offset));
    return minutes.flatMap((minute) => [...reader.find(aclTokensTable, 'expiry', minute)]);
  }
}
