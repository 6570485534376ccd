import type { MessagePort } from 'node:worker_threads';
import type { Clock, Timer } from '@lictor/base';
import { ResponseLru } from '../cache/response-cache.ts';
import type { RevalidateRequest, ServedReport, RevalidateResponse } from './main-cache.ts';

/** The main thread adds one sample for each answer of a report, so a report has to stay small. */
const REPORT_MS = 20;

interface VersionedCopy<Copy> {
  readonly version: number;
  readonly copy: Copy;
}

/** One key of a round. */
export interface CopyLookup<Copy> {
  /** After the round, the copy that may be sent. It stays undefined when the main thread has to answer. */
  confirmed: Copy | undefined;
}

/** The requests that one revalidation covers. */
interface Round<Copy> {
  readonly startedMs: number;
  readonly lookups: Map<string, CopyLookup<Copy> & { held?: VersionedCopy<Copy> | undefined; requests: number }>;
  readonly callbacks: ((tookMs: number) => void)[];
}

/**
 * A thread's copies of cached answers. The thread knows nothing of the state, the lease or tokens. It sends a copy only when the main thread has
 * confirmed it after the request had arrived, so its answer is exactly as new as the main thread's would be. One revalidation is open at a time,
 * and the next one covers all requests that arrive meanwhile.
 */
export class WorkerCache<Copy> {
  readonly #port: MessagePort;
  readonly #clock: Clock;
  readonly #held = new ResponseLru<VersionedCopy<Copy>>();
  #gathering: Round<Copy> | undefined;
  #asked: Round<Copy> | undefined;
  readonly #served = new Map<string, { count: number; totalMs: number }>();
  #reportTimer: Timer | undefined;

  constructor(port: MessagePort, clock: Clock) {
    this.#port = port;
    this.#clock = clock;
    port.on('message', (message: RevalidateResponse<Copy>) => {
      if (message.kind === 'revalidated') this.#finishRound(message);
    });
  }

  /** Adds a request to the next round. */
  lookUp(key: string): CopyLookup<Copy> {
    const { lookups } = this.#round();
    let lookup = lookups.get(key);
    if (lookup === undefined) lookups.set(key, (lookup = { held: undefined, confirmed: undefined, requests: 0 }));
    lookup.requests++;
    return lookup;
  }

  /** Calls back when the next round has its results, with the time since its first request. */
  afterRound(callback: (tookMs: number) => void): void {
    this.#round().callbacks.push(callback);
  }

  /** Counts an answer that was sent. */
  count(series: string, tookMs: number): void {
    let served = this.#served.get(series);
    if (served === undefined) this.#served.set(series, (served = { count: 0, totalMs: 0 }));
    served.count++;
    served.totalMs += tookMs;
    this.#reportTimer ??= this.#clock.setTimer(REPORT_MS, () => this.sendReport());
  }

  sendReport(): void {
    if (this.#reportTimer === undefined) return;
    this.#reportTimer.cancel();
    this.#reportTimer = undefined;
    this.#port.postMessage({ kind: 'report', series: this.#served } satisfies ServedReport);
    this.#served.clear();
  }

  #round(): Round<Copy> {
    if (this.#gathering === undefined && this.#asked === undefined) setImmediate(() => this.#ask());
    return (this.#gathering ??= { startedMs: this.#clock.monotonic(), lookups: new Map(), callbacks: [] });
  }

  #ask(): void {
    const round = this.#gathering;
    this.#asked = round;
    this.#gathering = undefined;
    if (round === undefined) return;
    const versions: number[] = [];
    const requests: number[] = [];
    for (const [key, lookup] of round.lookups) {
      versions.push((lookup.held = this.#held.get(key))?.version ?? 0);
      requests.push(lookup.requests);
    }
    this.#port.postMessage({ kind: 'revalidate', keys: [...round.lookups.keys()], versions, requests } satisfies RevalidateRequest);
  }

  #finishRound({ results }: RevalidateResponse<Copy>): void {
    const round = this.#asked;
    if (round === undefined) return;
    let at = 0;
    for (const [key, lookup] of round.lookups) {
      const result = results[at++] ?? false;
      if (result === false) this.#held.delete(key);
      else if (result === true) lookup.confirmed = lookup.held?.copy;
      else {
        lookup.confirmed = result.copy;
        this.#held.set(key, result, result.sizeBytes);
      }
    }
    // The main thread revalidates the next round while this one is written.
    this.#ask();
    const tookMs = this.#clock.monotonic() - round.startedMs;
    for (const callback of round.callbacks) callback(tookMs);
  }
}
