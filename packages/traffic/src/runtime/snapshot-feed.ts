import { type Backoff, backoffMs, type Clock, type Logger, messageOf, type Random, sleep } from '@lictor/base';
import { type ProxySnapshot, type ProxySnapshotRequest, upstreamId, type UpstreamSnapshot } from '@lictor/protocol/internal';

/** Where snapshots come from: the local agent, a server, or another thread. */
export interface SnapshotSource {
  /** Yields the whole snapshot, and again after each change, until it is aborted. It does not retry. */
  open(request: ProxySnapshotRequest, signal: AbortSignal): AsyncIterable<ProxySnapshot>;
  /** Returns the reason when an error of `open` means that the token itself is refused. Every other error is an outage. */
  refusalOf(error: unknown): string | undefined;
}

export interface SnapshotConsumer {
  /** Returns the request with which the next stream is opened. */
  request(): ProxySnapshotRequest;
  onSnapshot(snapshot: ProxySnapshot): void;
  /** Called when the source begins to refuse the ACL token. The next snapshot means that it accepts the token again. */
  onRefused(reason: string): void;
  /** Called for each failed stream, whatever the cause. The consumer may close the feed in it. */
  onError?(error: unknown): void;
}

export interface SnapshotFeedDeps {
  readonly source: SnapshotSource;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The pause between two attempts stays short, because no revocation arrives while the stream is down. */
const RETRY: Backoff = { firstMs: 100, maxMs: 2000 };

/** Follows the snapshots of one service through outages and restarts of their source. */
export class SnapshotFeed {
  readonly #deps: SnapshotFeedDeps;
  readonly #consumer: SnapshotConsumer;
  /** The stream that delivered the last snapshot, and the stream that will replace it as soon as it delivers one. */
  #current: AbortController | undefined;
  #next: AbortController | undefined;
  #last: ProxySnapshot | undefined;
  /** The last error since the last snapshot, so that a lasting error is logged only once. */
  #problem: string | undefined;

  constructor(deps: SnapshotFeedDeps, consumer: SnapshotConsumer) {
    this.#deps = deps;
    this.#consumer = consumer;
  }

  /**
   * Opens a stream for the consumer's present request. The former stream ends only when the new one delivers, so no change of rules is
   * missed.
   */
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
    const { source, clock, random } = this.#deps;
    const { signal } = stream;
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        for await (const snapshot of source.open(this.#consumer.request(), signal)) {
          signal.throwIfAborted();
          this.#deliver(stream, snapshot);
          failures = 1;
        }
      } catch (error) {
        if (!stream.signal.aborted) this.#failed(error, stream);
      }
      await sleep(clock, backoffMs(RETRY, failures, random), signal).catch(() => undefined);
    }
  }

  #deliver(stream: AbortController, received: ProxySnapshot): void {
    if (stream === this.#next) {
      this.#current?.abort();
      this.#current = stream;
      this.#next = undefined;
    }
    this.#last = this.#last === undefined ? received : keepUpstreams(this.#last, received, this.#consumer.request());
    this.#consumer.onSnapshot(this.#last);
    if (this.#problem !== undefined) this.#deps.logger.info('agent is back', { watch: 'proxy_snapshot' });
    this.#problem = undefined;
  }

  #failed(error: unknown, stream: AbortController): void {
    this.#consumer.onError?.(error);
    const refusal = this.#deps.source.refusalOf(error);
    const problem = refusal ?? messageOf(error);
    if (stream.signal.aborted || problem === this.#problem) return;
    this.#problem = problem;
    const isServing = this.#last !== undefined && refusal === undefined;
    const fields = { type: 'proxy_snapshot', error: problem, ...(isServing && { note: 'serving with the last good data' }) };
    this.#deps.logger.error('Watch errored', fields);
    if (refusal !== undefined) this.#consumer.onRefused(refusal);
  }
}

/**
 * Carries over the upstreams that the source has temporarily lost. An agent that restarts while another datacenter is unreachable knows no
 * endpoints there, although they may well answer. A new stream may also send its first snapshots before it has all wanted upstreams.
 */
function keepUpstreams(last: ProxySnapshot, next: ProxySnapshot, { Upstreams: wanted }: ProxySnapshotRequest): ProxySnapshot {
  const kept: Record<string, UpstreamSnapshot> = {};
  for (const id of wanted.map(upstreamId)) {
    const known = last.Upstreams[id];
    if (known !== undefined && next.Upstreams[id] === undefined) kept[id] = known;
  }
  for (const [id, { Error: error, Endpoints }] of Object.entries(next.Upstreams)) {
    const known = last.Upstreams[id];
    const isLost = error !== '' && Object.values(Endpoints).every(({ length }) => length === 0);
    if (known !== undefined && isLost) kept[id] = known.Error === error ? known : { ...known, Error: error };
  }
  return Object.keys(kept).length === 0 ? next : { ...next, Upstreams: { ...next.Upstreams, ...kept } };
}
