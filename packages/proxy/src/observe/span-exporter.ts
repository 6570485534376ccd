import type { Clock, Timer } from '@lictor/protocol';
import type { ObservedExchange } from './observed-exchange.ts';
import { encodeSpan } from './otlp-spans.ts';

export const MAX_BATCH_SPANS = 512;
export const MAX_QUEUED_SPANS = 4096;
export const BATCH_DELAY_MS = 1000;

/** Sends spans in batches, one at a time. A collector that is slow or away costs spans, and never delays a request. */
export class SpanExporter {
  dropped = 0;
  readonly #clock: Clock;
  readonly #send: (spans: readonly string[]) => Promise<boolean>;
  readonly #queue: string[] = [];
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;

  /** @param send Resolves with whether the spans were accepted */
  constructor(clock: Clock, send: (spans: readonly string[]) => Promise<boolean>) {
    this.#clock = clock;
    this.#send = send;
  }

  add(exchange: ObservedExchange): void {
    if (this.#queue.length < MAX_QUEUED_SPANS) this.#queue.push(encodeSpan(exchange, this.#clock.now()));
    else this.dropped++;
    this.#schedule();
  }

  async flush(): Promise<void> {
    while (this.#sending !== undefined || this.#queue.length > 0) await this.#sendBatch();
  }

  #schedule(): void {
    if (this.#sending !== undefined || this.#queue.length === 0) return;
    if (this.#queue.length >= MAX_BATCH_SPANS) void this.#sendBatch();
    else this.#timer ??= this.#clock.setTimer(BATCH_DELAY_MS, () => void this.#sendBatch());
  }

  #sendBatch(): Promise<void> {
    if (this.#sending !== undefined) return this.#sending;
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#queue.splice(0, MAX_BATCH_SPANS);
    this.#sending = this.#send(batch).then((isAccepted) => {
      if (!isAccepted) this.dropped += batch.length;
      this.#sending = undefined;
      this.#schedule();
    });
    return this.#sending;
  }
}
