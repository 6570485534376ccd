import { type Clock, hashText, type Timer } from '@lictor/base';
import { MAX_TAP_RATE, tapMarkOf } from '@lictor/mesh/internal';
import {
  type CallOptions,
  foldName,
  isSameName,
  LictorError,
  type TapInstance,
  type TapOrder,
  type TapPage,
  type TapQuery,
  type TapReport,
  type WaitLimits,
  waitTimeMs,
} from '@lictor/protocol/internal';
import { noLeader } from '../consensus/errors.ts';
import type { Consensus } from '../consensus/types.ts';
import type { Indexed, TapOperations } from '../rpc/endpoints/traffic.ts';
import { TapBuffer } from './tap-buffer.ts';

/** A tap ends this long after its last read. */
const LEASE_MS = 10_000;
/** A tap that has not been read for this long gives way when there is no room for a new one, as when a reader tries filters. */
const ABANDONED_MS = 2000;
const MAX_TAPS = 32;
const MAX_TAPS_OF_SERVICE = 8;
/** The records in a second that the instances of one tap share. */
const TAP_RATE = 500;
/** The time that an instance has to say that it takes part. */
const ANSWER_MS = 3000;
const MAX_SILENT = 16;

export interface TapRegistryDeps {
  readonly clock: Clock;
  readonly consensus: Pick<Consensus, 'isLeader' | 'onLeadershipChange'>;
}

interface RunningTap {
  readonly destination: string;
  /** Readers with the same destination and filter share a tap. */
  readonly key: string;
  readonly order: TapOrder;
  readonly buffer: TapBuffer;
  readonly startedMs: number;
  readMs: number;
  lease: Timer | undefined;
}

/**
 * The taps of a datacenter, in the memory of its leader.
 *
 * 1. A tap exists only while it is read. So a new leader needs no copy: the next read begins the tap there again.
 * 2. Agents wait for changes of the taps. The index of such an answer is a hash of its value, so that it means the same on every leader.
 */
export class TapRegistry implements TapOperations {
  readonly #limits: WaitLimits;
  readonly #deps: TapRegistryDeps;
  /** The running taps by their ID. */
  readonly #taps = new Map<string, RunningTap>();
  readonly #waiters = new Set<() => void>();
  readonly #unsubscribe: () => void;
  #marks = indexed<readonly number[]>([]);
  #count = 0;
  #isStopped = false;

  constructor(limits: WaitLimits, deps: TapRegistryDeps) {
    this.#limits = limits;
    this.#deps = deps;
    this.#unsubscribe = deps.consensus.onLeadershipChange((isLeader) => isLeader || this.#endAll());
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#endAll();
  }

  read(query: TapQuery, instances: readonly TapInstance[]): Indexed<TapPage> {
    this.#requireLeader();
    const { clock } = this.#deps;
    const key = keyOf(query);
    const tap = this.#taps.values().find((each) => each.key === key) ?? this.#begin(query, instances.length);
    tap.readMs = clock.monotonic();
    tap.lease?.cancel();
    tap.lease = clock.setTimer(LEASE_MS, () => this.#end(tap));
    const silent = instances.filter((instance) => !tap.buffer.has(instance));
    const Silent = tap.readMs - tap.startedMs < ANSWER_MS ? [] : silent.slice(0, MAX_SILENT);
    const value = { ...tap.buffer.pageAfter(query.after), Instances: instances.length, Tapped: instances.length - silent.length, Silent };
    return { index: tap.buffer.index, value };
  }

  /** The destination is compared, because it is the name for which the reporter's token was checked. */
  report(reports: readonly TapReport[]): void {
    for (const report of reports) {
      const tap = this.#taps.get(report.ID);
      if (tap !== undefined && isSameName(tap.destination, report.Destination)) tap.buffer.add(report);
    }
  }

  marks(options: CallOptions): Promise<Indexed<readonly number[]>> {
    return this.#waitForNews(() => this.#marks, options);
  }

  orders(destination: string, options: CallOptions): Promise<Indexed<readonly TapOrder[]>> {
    return this.#waitForNews(() => indexed(this.#tapsOf(destination).map(({ order }) => order)), options);
  }

  #begin(query: TapQuery, instances: number): RunningTap {
    const { clock } = this.#deps;
    const { destination, filter } = query;
    this.#makeRoom(this.#tapsOf(destination), MAX_TAPS_OF_SERVICE, 'service');
    this.#makeRoom([...this.#taps.values()], MAX_TAPS, 'datacenter');
    const { source, method, path, status, outcome } = filter;
    const order = {
      ID: `${clock.now()}-${++this.#count}`,
      Filter: { source, method, path, status, outcome },
      PerSecond: Math.min(MAX_TAP_RATE, Math.ceil(TAP_RATE / instances)),
    };
    const nowMs = clock.monotonic();
    const buffer = new TapBuffer(clock.now());
    const tap = { destination, key: keyOf(query), order, buffer, startedMs: nowMs, readMs: nowMs, lease: undefined };
    this.#taps.set(order.ID, tap);
    this.#changed();
    return tap;
  }

  #makeRoom(taps: readonly RunningTap[], limit: number, scope: string): void {
    if (taps.length < limit) return;
    const oldest = taps.reduce((a, b) => (b.readMs < a.readMs ? b : a));
    if (this.#deps.clock.monotonic() - oldest.readMs < ABANDONED_MS)
      throw new LictorError('rate-limited', `This ${scope} has ${limit} taps already`);
    this.#end(oldest);
  }

  #end(tap: RunningTap): void {
    tap.lease?.cancel();
    this.#taps.delete(tap.order.ID);
    this.#changed();
  }

  #endAll(): void {
    for (const tap of this.#taps.values()) tap.lease?.cancel();
    this.#taps.clear();
    this.#changed();
  }

  #tapsOf(destination: string): RunningTap[] {
    return [...this.#taps.values()].filter((tap) => isSameName(tap.destination, destination));
  }

  #changed(): void {
    this.#marks = indexed([...new Set(this.#taps.values().map(({ destination }) => tapMarkOf(destination)))]);
    for (const check of this.#waiters) check();
  }

  /** Answers when the index differs from the caller's, when the wait time is over, or when this server no longer leads. */
  async #waitForNews<T>(answer: () => Indexed<T>, { query, signal }: CallOptions): Promise<Indexed<T>> {
    const { clock, consensus } = this.#deps;
    const isOver = (): boolean => answer().index !== query?.minIndex || signal?.aborted === true || this.#isStopped || !consensus.isLeader;
    if (!isOver()) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const check = (): void => void (isOver() && resolve());
      const timeout = clock.setTimer(waitTimeMs(query?.maxWaitMs, this.#limits), resolve);
      this.#waiters.add(check);
      signal?.addEventListener('abort', check);
      await promise;
      timeout.cancel();
      this.#waiters.delete(check);
      signal?.removeEventListener('abort', check);
    }
    this.#requireLeader();
    return answer();
  }

  #requireLeader(): void {
    if (this.#isStopped) throw new LictorError('unavailable', 'server is shutting down');
    if (!this.#deps.consensus.isLeader) throw noLeader();
  }
}

function keyOf({ destination, filter: { source, method, path, status, outcome } }: TapQuery): string {
  return JSON.stringify([foldName(destination), source, method, path, status, outcome].map((part) => part ?? ''));
}

function indexed<T>(value: T): Indexed<T> {
  return { index: 1 + hashText(JSON.stringify(value)), value };
}
