import type { Clock, Metrics } from '@lictor/base';
import type { Role, Status } from '../core/effects.ts';
import type { Entry } from '../core/entry.ts';
import type { Message } from '../core/message.ts';
import { quorumValue } from '../core/quorum.ts';
import type { Raft } from '../core/raft.ts';
import type { Written } from './log-writer.ts';
import { ReplicationMetrics } from './replication-metrics.ts';

/** A batch of proposals that is not committed yet. */
interface Proposed {
  readonly lastIndex: number;
  readonly atMs: number;
}

/** The metric for the time that each type of message takes, without disk writes. */
const HANDLED: Partial<Record<Message['type'], string>> = {
  append: 'raft.rpc.appendEntries.processLogs',
  heartbeat: 'raft.rpc.processHeartbeat',
  vote: 'raft.rpc.requestVote',
};

/**
 * Reports metrics under the names that Consul documents (telemetry reference, "raft"), so that dashboards and alerts work unchanged. Times
 * are in milliseconds, measured per batch and not per entry.
 */
export class NodeMetrics {
  readonly main: Saturation;
  readonly fsm: Saturation;
  readonly replication: ReplicationMetrics;
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #heartbeatMs: number;
  readonly #age = new LogAge();
  readonly #proposed: Proposed[] = [];
  #role: Role | undefined;
  #term = 0;
  #candidateSinceMs = 0;
  #reportedMs = -Infinity;

  constructor(clock: Clock, metrics: Metrics, heartbeatMs: number) {
    this.#metrics = metrics;
    this.#clock = clock;
    this.#heartbeatMs = heartbeatMs;
    this.main = new Saturation('raft.thread.main.saturation', clock, metrics);
    this.fsm = new Saturation('raft.thread.fsm.saturation', clock, metrics);
    this.replication = new ReplicationMetrics(clock, metrics);
  }

  proposed(firstIndex: number, count: number): void {
    this.#proposed.push({ lastIndex: firstIndex + count - 1, atMs: this.#clock.monotonic() });
    this.#metrics.incrCounter('raft.apply', count);
  }

  committed(entries: readonly Entry[]): void {
    const through = entries.at(-1)?.index ?? 0;
    this.#metrics.setGauge('raft.commitNumLogs', entries.length);
    if (this.#proposed.length === 0) return;
    const nowMs = this.#clock.monotonic();
    let done = 0;
    for (const { lastIndex, atMs } of this.#proposed) {
      if (lastIndex > through) break;
      this.#metrics.addSample('raft.commitTime', nowMs - atMs);
      done++;
    }
    this.#proposed.splice(0, done);
  }

  /** Reports a write of the log. */
  written({ entries, entryBytes, hasHardState, tookMs, waitedMs }: Written, hasAcknowledgement: boolean): void {
    if (hasHardState) this.#metrics.incrCounter('raft.wal.stable_sets', 1);
    if (entries > 0) {
      this.#metrics.incrCounter('raft.wal.log_appends', 1);
      this.#metrics.incrCounter('raft.wal.log_entries_written', entries);
      this.#metrics.incrCounter('raft.wal.log_entry_bytes_written', entryBytes);
    }
    if (this.#role === 'leader') {
      this.#metrics.addSample('raft.leader.dispatchLog', tookMs);
      this.#metrics.setGauge('raft.leader.dispatchNumLogs', entries);
    } else {
      if (entries > 0) this.#metrics.addSample('raft.rpc.appendEntries.storeLogs', tookMs);
      if (hasAcknowledgement) this.#metrics.addSample('raft.rpc.appendEntries', waitedMs);
    }
  }

  handled(type: Message['type'], tookMs: number): void {
    const name = HANDLED[type];
    if (name !== undefined) this.#metrics.addSample(name, tookMs);
  }

  applied(tookMs: number): void {
    this.fsm.add(tookMs);
    this.#metrics.addSample('raft.fsm.apply', tookMs);
  }

  /** Reports the time between a commit and the start of applying it. */
  enqueued(waitedMs: number): void {
    this.#metrics.addSample('raft.fsm.enqueue', waitedMs);
  }

  restored(tookMs: number): void {
    this.#metrics.addSample('raft.fsm.restore', tookMs);
    this.#metrics.setGauge('raft.fsm.lastRestoreDuration', tookMs);
  }

  leaderVerified(): void {
    this.#metrics.incrCounter('raft.verify_leader', 1);
  }

  status({ role, term, leader }: Status): void {
    const before = this.#role;
    const isSameTerm = term === this.#term;
    if (!isSameTerm) this.replication.reset();
    if (role !== 'leader') this.#proposed.length = 0;
    this.#term = term;
    if (role === before) return;
    this.#role = role;
    if (role !== 'pre-candidate') this.#metrics.incrCounter(`raft.state.${role}`, 1);
    if (role === 'candidate') this.#candidateSinceMs = this.#clock.monotonic();
    if (before === 'candidate') this.#metrics.addSample('raft.candidate.electSelf', this.#clock.monotonic() - this.#candidateSinceMs);
    if (before === 'follower' && role === 'pre-candidate') this.#metrics.incrCounter('raft.transition.heartbeat_timeout', 1);
    if (before === 'leader' && leader === undefined && isSameTerm) this.#metrics.incrCounter('raft.transition.leader_lease_timeout', 1);
  }

  /** Call this at every tick. Most values are reported once per heartbeat interval. */
  tick(raft: Raft, applied: number, id: string): void {
    this.main.report();
    this.fsm.report();
    const nowMs = this.#clock.monotonic();
    if (nowMs - this.#reportedMs < this.#heartbeatMs) return;
    this.#reportedMs = nowMs;
    this.#metrics.setGauge('raft.applied_index', applied);
    this.#metrics.setGauge('raft.last_index', raft.lastIndex);
    const ageMs = this.#age.at(raft.firstIndex, raft.lastIndex, nowMs);
    if (raft.role !== 'leader') return;
    this.#metrics.setGauge('raft.leader.oldestLogAge', ageMs);
    const { membership, progress } = raft;
    const heardMs = quorumValue(membership, (voter) => (voter === id ? nowMs : (progress.get(voter)?.heardMs ?? nowMs)));
    this.#metrics.addSample('raft.leader.lastContact', nowMs - heardMs);
  }
}

/** Entries from `index` on were written after `atMs`. */
interface Mark {
  readonly index: number;
  readonly atMs: number;
}

const MARK_EVERY_MS = 1000;
const MAX_MARKS = 2048;

/**
 * Estimates the age of the log's first entry to about a second, since entries carry no time. Entries found at a restart count from the
 * restart.
 */
class LogAge {
  #marks: Mark[] = [];

  /** Call this regularly with the bounds of the log. Returns the age in milliseconds; 0 for an empty log. */
  at(firstIndex: number, lastIndex: number, nowMs: number): number {
    const latest = this.#marks.at(-1);
    if (latest === undefined) this.#marks.push({ index: firstIndex, atMs: nowMs });
    else if (lastIndex < latest.index) this.#marks[this.#marks.length - 1] = { index: latest.index, atMs: nowMs };
    else if (nowMs - latest.atMs >= MARK_EVERY_MS) this.#marks.push({ index: lastIndex + 1, atMs: nowMs });
    // The last mark before the start of the log gives its age, so older marks can go.
    const before = this.#marks.findLastIndex(({ index }) => index <= firstIndex);
    if (before > 0) this.#marks.splice(0, before);
    if (this.#marks.length > MAX_MARKS) this.#marks = this.#marks.filter((_, position) => position % 2 === 0);
    if (lastIndex < firstIndex) return 0;
    return nowMs - (this.#marks[0]?.atMs ?? nowMs);
  }
}

const REPORT_MS = 1000;

/** Reports the share of time, from 0 to 1, that a task was busy, about once a second. */
class Saturation {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  #busyMs = 0;
  #sinceMs: number;

  constructor(name: string, clock: Clock, metrics: Metrics) {
    this.#name = name;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#sinceMs = clock.monotonic();
  }

  add(busyMs: number): void {
    this.#busyMs += busyMs;
  }

  /** Call this at every tick. */
  report(): void {
    const nowMs = this.#clock.monotonic();
    const elapsedMs = nowMs - this.#sinceMs;
    if (elapsedMs < REPORT_MS) return;
    this.#metrics.addSample(this.#name, Math.min(1, this.#busyMs / elapsedMs));
    this.#busyMs = 0;
    this.#sinceMs = nowMs;
  }
}
