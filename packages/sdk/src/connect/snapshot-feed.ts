import { type ProxySnapshot, type ProxySnapshotRequest, sleep } from '@lictor/protocol';
import type { LictorClient } from '../client.ts';
import { toError } from './mesh-error.ts';

const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 2000;

export interface SnapshotConsumer {
  /** What the next stream asks for. */
  request(): ProxySnapshotRequest;
  onSnapshot(snapshot: ProxySnapshot): void;
  onError(error: Error): void;
}

/** Follows the agent's snapshots, and reconnects after errors. A stream ends only when its successor has delivered, so rules never go unwatched. */
export class SnapshotFeed {
  readonly #client: LictorClient;
  readonly #consumer: SnapshotConsumer;
  #current: AbortController | undefined;
  #next: AbortController | undefined;

  constructor(client: LictorClient, consumer: SnapshotConsumer) {
    this.#client = client;
    this.#consumer = consumer;
  }

  /** Opens a stream for the consumer's present request. */
  open(): void {
    this.#next?.abort();
    const stream = (this.#next = new AbortController());
    // Calls in the same turn cause one request, because all but the last are aborted by then.
    queueMicrotask(() => void this.#follow(stream));
  }

  close(): void {
    this.#current?.abort();
    this.#next?.abort();
  }

  async #follow(stream: AbortController): Promise<void> {
    const { signal } = stream;
    for (let retryMs = FIRST_RETRY_MS; !signal.aborted; retryMs = Math.min(2 * retryMs, MAX_RETRY_MS)) {
      try {
        for await (const snapshot of this.#client.agent.proxySnapshots(this.#consumer.request(), { signal })) {
          signal.throwIfAborted();
          if (stream === this.#next) {
            this.#current?.abort();
            this.#current = stream;
            this.#next = undefined;
          }
          this.#consumer.onSnapshot(snapshot);
          retryMs = FIRST_RETRY_MS;
        }
      } catch (error) {
        if (stream.signal.aborted) return;
        this.#consumer.onError(toError(error));
      }
      await sleep(this.#client.clock, retryMs, signal).catch(() => undefined);
    }
  }
}
