import type { Clock, MetricLabels, Metrics } from '@lictor/base';
import type { NodeId } from '../core/entry.ts';
import type { Message } from '../core/message.ts';

/**
 * The request to a follower that is being timed. A reply whose index or round reaches `mark` answers it, and later requests are not timed
 * until then.
 */
interface Timed {
  readonly mark: number;
  readonly sentMs: number;
}

/** Measures how long followers take to answer the leader. Labels are member ids. */
export class ReplicationMetrics {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #appends = new Map<NodeId, Timed>();
  readonly #heartbeats = new Map<NodeId, Timed>();
  /** One object for each follower, because a registry finds the series of a known object faster. */
  readonly #labels = new Map<NodeId, MetricLabels>();

  constructor(clock: Clock, metrics: Metrics) {
    this.#clock = clock;
    this.#metrics = metrics;
  }

  sent(message: Message): void {
    const { to } = message;
    if (message.type === 'heartbeat') this.#time(this.#heartbeats, to, message.round);
    if (message.type !== 'append' || message.entries.length === 0) return;
    this.#time(this.#appends, to, message.prevIndex + message.entries.length);
    this.#metrics.incrCounter('raft.replication.appendEntries.logs', message.entries.length, this.#labelsOf(to));
  }

  received(message: Message): void {
    if (message.type === 'heartbeat-reply') this.#answered('raft.replication.heartbeat', this.#heartbeats, message.from, message.round);
    if (message.type !== 'append-reply') return;
    if (message.rejected) this.#appends.delete(message.from);
    else this.#answered('raft.replication.appendEntries.rpc', this.#appends, message.from, message.index);
  }

  /** The term has changed, so outstanding requests will not be answered. */
  reset(): void {
    this.#appends.clear();
    this.#heartbeats.clear();
    this.#labels.clear();
  }

  #labelsOf(id: NodeId): MetricLabels {
    let labels = this.#labels.get(id);
    if (labels === undefined) this.#labels.set(id, (labels = { peer_id: id }));
    return labels;
  }

  #time(timed: Map<NodeId, Timed>, to: NodeId, mark: number): void {
    if (!timed.has(to)) timed.set(to, { mark, sentMs: this.#clock.monotonic() });
  }

  #answered(name: string, timed: Map<NodeId, Timed>, from: NodeId, mark: number): void {
    const first = timed.get(from);
    if (first === undefined || mark < first.mark) return;
    timed.delete(from);
    this.#metrics.addSample(name, this.#clock.monotonic() - first.sentMs, this.#labelsOf(from));
  }
}
