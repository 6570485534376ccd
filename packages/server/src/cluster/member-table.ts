import { sameValue } from '@lictor/base';
import type { ServerMember, ServerStatus } from './directory.ts';

/** One server as heartbeats describe it. */
export interface MemberRecord extends Omit<ServerMember, 'status'> {
  /** Rises with each start of the server's process, so that records of earlier runs are recognised as old. */
  readonly incarnation: number;
  /** The server left on purpose, or an operator forced it to leave. */
  readonly hasLeft: boolean;
}

/** The message that two servers exchange: the sender's own record, the servers that it knows, and which of them are alive. */
export interface ServerHeartbeat {
  readonly from: MemberRecord;
  /** All servers that the sender knows, without itself. */
  readonly known: readonly MemberRecord[];
  /** The sorted ids of the servers that the sender considers alive, including its own. */
  readonly alive: readonly string[];
}

/** What this server's Raft storage knows about the servers of its cluster. */
export interface ClusterLog {
  /** Whether the server is in the Raft configuration. */
  isPeer(id: string): boolean;
  /** Whether the server is known to have held the log while it was in the Raft configuration. Restarts do not forget it. */
  hasHeldLog(id: string): boolean;
  noteLogHolder(id: string, holdsLog: boolean): void;
  /** The lowest feature level with which a server can take part. */
  requiredFeatureLevel(): number;
}

const NO_LOG: ClusterLog = { isPeer: () => false, hasHeldLog: () => false, noteLogHolder: () => undefined, requiredFeatureLevel: () => 0 };

interface Row {
  record: MemberRecord;
  /** The monotonic time of the server's last heartbeat; undefined while it is known only from the heartbeats of other servers. */
  heardMs: number | undefined;
  addedMs: number;
  status: ServerStatus;
  /** The ids that the server reported as alive in its last heartbeat. */
  alive: readonly string[];
}

/** A server counts as failed after this time without a heartbeat, which is five heartbeat intervals by default. */
const FAILED_AFTER_MS = 5000;
/** A server that was not heard for this long is forgotten, as after Consul's default `reconnect_timeout`. */
const REAP_AFTER_MS = 72 * 3_600_000;
export const MAX_MEMBERS = 64;

/** The servers that this one knows. It does no I/O: heartbeats and the time are given to it. */
export class MemberTable {
  #self: MemberRecord;
  readonly #rows = new Map<string, Row>();
  log = NO_LOG;

  constructor(self: MemberRecord) {
    this.#self = self;
  }

  get self(): MemberRecord {
    return this.#self;
  }

  setSelf(change: Partial<Pick<MemberRecord, 'clusterId' | 'hasLeft'>>): void {
    this.#self = { ...this.#self, ...change };
  }

  heartbeat(): ServerHeartbeat {
    return { from: this.#self, known: [...this.#rows.values()].map(({ record }) => record), alive: this.aliveIds() };
  }

  /**
   * Takes another server's heartbeat.
   * @returns Why the heartbeat is refused; undefined when it is accepted.
   */
  receive({ from, known, alive }: ServerHeartbeat, nowMs: number): string | undefined {
    const refusal = this.#refusal(from);
    if (refusal !== undefined) return refusal;
    const row = this.#update(from, nowMs);
    if (row === undefined) return `server ${from.name} cannot join, because the limit of ${MAX_MEMBERS} other servers is reached`;
    row.heardMs = nowMs;
    row.alive = alive;
    row.status = row.record.hasLeft ? 'left' : 'alive';
    for (const record of known) {
      if (record.id === this.#self.id) this.#raiseIncarnation(record);
      else if (this.#isRelevant(record, alive) && this.#refusal(record) === undefined) this.#update(record, nowMs);
    }
    return undefined;
  }

  /** Marks silent servers as failed and forgets old ones. */
  updateStatuses(nowMs: number): void {
    for (const [id, row] of this.#rows) {
      const lastMs = row.heardMs ?? row.addedMs;
      if (nowMs - lastMs >= REAP_AFTER_MS) {
        this.#rows.delete(id);
        continue;
      }
      const isSilent = row.heardMs === undefined || nowMs - row.heardMs >= FAILED_AFTER_MS;
      row.status = row.record.hasLeft ? 'left' : isSilent ? 'failed' : 'alive';
    }
  }

  forceLeave(name: string): boolean {
    const rows = [...this.#rows.values()].filter(({ record }) => record.name === name);
    for (const row of rows) if (row.status !== 'alive') row.record = { ...row.record, hasLeft: true };
    return rows.length > 0;
  }

  /** Addresses of the known servers that have not left. */
  addresses(): readonly string[] {
    return [...this.#rows.values()].filter(({ record }) => !record.hasLeft).map(({ record }) => record.rpcAddress);
  }

  aliveIds(): readonly string[] {
    const ids = [...this.#rows.values()].filter(({ status }) => status === 'alive').map(({ record }) => record.id);
    return [this.#self.id, ...ids].sort();
  }

  /** Whether all live servers report exactly the same set of live servers. */
  agreesOnAlive(): boolean {
    const alive = this.aliveIds();
    return [...this.#rows.values()].every((row) => row.status !== 'alive' || sameValue(row.alive, alive));
  }

  /**
   * Returns all members. A server that is known only from the heartbeats of others is left out until its own heartbeat arrives or
   * `FAILED_AFTER_MS` has passed, so that it does not first appear as failed.
   */
  members(nowMs: number): readonly ServerMember[] {
    const settled = [...this.#rows.values()].filter(({ heardMs, addedMs }) => heardMs !== undefined || nowMs - addedMs >= FAILED_AFTER_MS);
    const others = settled.map(({ record, status }) => memberOf(record, status));
    const self = memberOf(this.#self, this.#self.hasLeft ? 'left' : 'alive');
    return [self, ...others].sort((left, right) => (left.id < right.id ? -1 : 1));
  }

  /**
   * Raises this server's incarnation above the one that another server has recorded for it. An earlier run has the higher number when the
   * clock has gone back since, and the other servers would then ignore the heartbeats of this run. They would also ignore those of a
   * server that was forced to leave while it was cut off.
   */
  #raiseIncarnation({ incarnation, hasLeft }: MemberRecord): void {
    const isForcedOut = hasLeft && !this.#self.hasLeft && incarnation === this.#self.incarnation;
    if ((isForcedOut || incarnation > this.#self.incarnation) && incarnation < Number.MAX_SAFE_INTEGER) {
      this.#self = { ...this.#self, incarnation: incarnation + 1 };
    }
  }

  /** Whether to take a relayed record. Former servers are not added, because the tables would teach each other forgotten rows forever. */
  #isRelevant({ id, hasLeft }: MemberRecord, alive: readonly string[]): boolean {
    // A server that leaves says so itself. The sender may have given up on a living one only because it was cut off from it.
    if (hasLeft && this.#rows.get(id)?.status === 'alive') return false;
    if (this.#rows.has(id) || alive.includes(id) || this.log.isPeer(id)) return true;
    // A failed server may be the only sign of an existing cluster, beside which no second one must be bootstrapped.
    return this.#self.clusterId === '' && !hasLeft && this.#rows.size < MAX_MEMBERS;
  }

  /** Forgets the server outside the Raft configuration that has been gone for the longest time. Returns false when there is none. */
  #makeRoom(): boolean {
    const [oldest] = [...this.#rows.values()]
      .filter(({ status, record }) => status !== 'alive' && !this.log.isPeer(record.id))
      .sort((left, right) => (left.heardMs ?? left.addedMs) - (right.heardMs ?? right.addedMs));
    return oldest !== undefined && this.#rows.delete(oldest.record.id);
  }

  #update(record: MemberRecord, nowMs: number): Row | undefined {
    const row = this.#rows.get(record.id);
    if (row === undefined) {
      if (this.#rows.size >= MAX_MEMBERS && !this.#makeRoom()) return undefined;
      const added: Row = { record, heardMs: undefined, addedMs: nowMs, status: record.hasLeft ? 'left' : 'failed', alive: [] };
      this.#rows.set(record.id, added);
      this.#noteLogHolder(record);
      return added;
    }
    const isNewer = record.incarnation > row.record.incarnation;
    const isLater = record.incarnation === row.record.incarnation && (record.hasLeft || !row.record.hasLeft);
    // A running server can join a cluster but never leave it, so a record of the same run without a cluster id is outdated.
    const isOld = !isNewer && row.record.clusterId !== '' && record.clusterId === '';
    if (isNewer || (isLater && !isOld)) {
      // Servers of the first release relay records without the feature level. The level cannot fall while a server runs, so the known one
      // is kept.
      const featureLevel = Math.max(record.featureLevel ?? 0, isNewer ? 0 : (row.record.featureLevel ?? 0));
      // A returning server must not appear as failed before its first heartbeat, or its old status in gossip would force it out again.
      if (row.record.hasLeft && !record.hasLeft) [row.heardMs, row.addedMs] = [undefined, nowMs];
      row.record = { ...record, featureLevel };
      this.#noteLogHolder(record);
    }
    return row;
  }

  /**
   * Records which members hold the log. Such a member is refused when it returns without its log, until it is removed from the Raft
   * configuration.
   */
  #noteLogHolder({ id, clusterId }: MemberRecord): void {
    const { log } = this;
    if (this.#self.clusterId === '') return;
    const hasHeldLog = log.hasHeldLog(id);
    if (clusterId === this.#self.clusterId && !hasHeldLog && log.isPeer(id)) log.noteLogHolder(id, true);
    if (clusterId === '' && hasHeldLog && !log.isPeer(id)) log.noteLogHolder(id, false);
  }

  #refusal({ id, name, datacenter, clusterId, featureLevel = 0 }: MemberRecord): string | undefined {
    const self = this.#self;
    if (datacenter !== self.datacenter) return `server ${name} belongs to datacenter ${datacenter}, not ${self.datacenter}`;
    if (id === self.id) return `server ${name} has the node id of this server, ${id}`;
    const required = this.log.requiredFeatureLevel();
    if (featureLevel < required) {
      return `server ${name} runs a version that is too old for this cluster: it knows feature level ${featureLevel}, and the cluster uses ${required}`;
    }
    // A server without its log has lost its votes and the entries that it acknowledged. Raft would be unsafe if it went on as the same
    // member.
    const heldLog = this.#rows.get(id)?.record.clusterId === self.clusterId || this.log.hasHeldLog(id);
    if (clusterId === '' && self.clusterId !== '' && heldLog && this.log.isPeer(id)) {
      return `server ${name} has lost its log: it can join again after its removal from the Raft configuration (operator raft remove-peer -id=${id})`;
    }
    if (clusterId !== '' && self.clusterId !== '' && clusterId !== self.clusterId) {
      return `server ${name} belongs to another cluster, ${clusterId}: start it with an empty data directory to let it join ${self.clusterId}`;
    }
    const namesake =
      name === self.name ? self : [...this.#rows.values()].find((row) => row.record.name === name && row.status === 'alive')?.record;
    if (namesake !== undefined && namesake.id !== id) return `another server has the name ${name}, with node id ${namesake.id}`;
    return undefined;
  }
}

export function memberOf({ incarnation: _incarnation, hasLeft: _hasLeft, ...member }: MemberRecord, status: ServerStatus): ServerMember {
  return { ...member, status };
}
