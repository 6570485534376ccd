import { type Load, type Metered, p99, startMeter } from './sample.ts';

/** How long after the end of a load its last answers may take. */
const LATE_MS = 30_000;

/** A connection or a stream with one request at a time. */
export interface Caller {
  call(): void;
  close(): void;
}

/** A caller reports one of these for each call. */
export interface CallerEvents {
  readonly onAnswer: () => void;
  readonly onError: (error: Error) => void;
}

export type CreateCaller = (events: CallerEvents, position: number) => Caller;

export interface CallersOptions {
  readonly program: Metered;
  readonly callers: number;
  /** How long a caller waits after each answer. Default: it calls again at once. */
  readonly pauseMs?: number;
  /** Computes the sample's value from the latencies. Default: the value is the rate. */
  readonly valueFrom?: (latenciesMs: readonly number[]) => number;
}

/** A load of callers that each send a request when the one before is answered. Their first call opens the connection, and is not measured. */
export function callersLoad(options: CallersOptions, createCaller: CreateCaller): Load {
  return async (durationMs) => {
    const callers = new Callers(options, createCaller);
    try {
      await callers.callFor(0);
      const stop = startMeter(options.program);
      const latenciesMs = await callers.callFor(durationMs);
      const sample = stop(latenciesMs.length);
      return { ...sample, value: options.valueFrom?.(latenciesMs) ?? sample.value, p99Ms: p99(latenciesMs) };
    } finally {
      callers.close();
    }
  };
}

class Callers {
  readonly #callers: readonly Caller[];
  readonly #pauseMs: number | undefined;
  readonly #sentMs: Float64Array;
  #latenciesMs: number[] = [];
  #endMs = 0;
  #busy = 0;
  #finished = Promise.withResolvers<void>();

  constructor({ callers, pauseMs }: CallersOptions, createCaller: CreateCaller) {
    this.#pauseMs = pauseMs;
    this.#sentMs = new Float64Array(callers);
    const onError = (error: Error): void => this.#finished.reject(error);
    this.#callers = Array.from({ length: callers }, (_, position) =>
      createCaller({ onAnswer: () => this.#onAnswer(position), onError }, position),
    );
  }

  /** Returns the latencies of all calls. Every caller calls at least once. */
  async callFor(durationMs: number): Promise<number[]> {
    this.#latenciesMs = [];
    this.#endMs = performance.now() + durationMs;
    this.#busy = this.#callers.length;
    this.#finished = Promise.withResolvers();
    const late = setTimeout(() => this.#finished.reject(new Error(`${this.#busy} requests were not answered`)), durationMs + LATE_MS);
    for (const position of this.#callers.keys()) this.#call(position, performance.now());
    await this.#finished.promise.finally(() => clearTimeout(late));
    return this.#latenciesMs;
  }

  close(): void {
    this.#endMs = 0;
    for (const caller of this.#callers) caller.close();
  }

  #call(position: number, nowMs: number): void {
    this.#sentMs[position] = nowMs;
    this.#callers[position]?.call();
  }

  #onAnswer(position: number): void {
    const nowMs = performance.now();
    this.#latenciesMs.push(nowMs - (this.#sentMs[position] ?? 0));
    if (nowMs >= this.#endMs) {
      if (--this.#busy === 0) this.#finished.resolve();
    } else if (this.#pauseMs === undefined) this.#call(position, nowMs);
    else setTimeout(() => this.#call(position, performance.now()), this.#pauseMs);
  }
}
