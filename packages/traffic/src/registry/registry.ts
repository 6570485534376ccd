import type { AuthenticatedPeer } from '../identity/authenticate.ts';

/** An open inbound or upstream stream. */
export interface OpenStream {
  readonly direction: 'inbound' | 'upstream';
  readonly peer: AuthenticatedPeer;
  /** Whether the stream carries HTTP. The intentions then authorise each request, and not the stream as a whole. */
  readonly isHttp?: boolean;
  /** Wall-clock time at which the peer's certificate was checked. */
  readonly authenticatedMs: number;
  /** Ends the stream at once; the reason goes to the log and, over a tunnel, to the peer. */
  close(reason: string): void;
}

/** The stream of a caller without TLS, in permissive mode. */
export type PlaintextStream = Pick<OpenStream, 'close'>;

export interface ClosedGroup {
  readonly direction: OpenStream['direction'];
  readonly peerUri: string;
  readonly reason: string;
  readonly count: number;
}

/** Keeps the open streams by their peer's identity, so that a changed rule can close the ones that it denies. */
export class StreamRegistry {
  /** The reason why no new stream may open, or undefined when streams are allowed. */
  suspension: string | undefined;
  readonly #byPeer = new Map<string, Set<OpenStream>>();
  readonly #plaintext = new Set<PlaintextStream>();
  #size = 0;
  #inbound = 0;
  #onEmpty: (() => void)[] = [];
  readonly #onNoInbound: (() => void)[] = [];

  get size(): number {
    return this.#size;
  }

  add(stream: OpenStream | PlaintextStream): void {
    if ('peer' in stream) {
      const key = keyOf(stream);
      this.#byPeer.set(key, (this.#byPeer.get(key) ?? new Set<OpenStream>()).add(stream));
    } else this.#plaintext.add(stream);
    this.#size++;
    if (isInbound(stream)) this.#inbound++;
    // A stream that was connecting when the suspension began is closed, but only after its owner has finished setting it up.
    const reason = this.suspension;
    if (reason !== undefined) queueMicrotask(() => stream.close(reason));
  }

  /** Forgets a stream. Removing it again has no effect. */
  remove(stream: OpenStream | PlaintextStream): void {
    if ('peer' in stream) {
      const key = keyOf(stream);
      const streams = this.#byPeer.get(key);
      if (streams === undefined || !streams.delete(stream)) return;
      if (streams.size === 0) this.#byPeer.delete(key);
    } else if (!this.#plaintext.delete(stream)) return;
    this.#size--;
    if (isInbound(stream) && --this.#inbound === 0) for (const resolve of this.#onNoInbound.splice(0)) resolve();
    if (this.#size > 0) return;
    const waiting = this.#onEmpty;
    this.#onEmpty = [];
    for (const resolve of waiting) resolve();
  }

  /** Calls `reasonToClose` once per certificate and kind of stream. If it returns a reason, all such streams are closed with it. */
  closeWhere(reasonToClose: (stream: OpenStream) => string | undefined): readonly ClosedGroup[] {
    const closed: ClosedGroup[] = [];
    for (const streams of this.#byPeer.values()) {
      const [first] = streams;
      const reason = first === undefined ? undefined : reasonToClose(first);
      if (first === undefined || reason === undefined) continue;
      closed.push({ direction: first.direction, peerUri: first.peer.uri, reason, count: streams.size });
      for (const stream of streams) stream.close(reason);
    }
    return closed;
  }

  closeAll(reason: string): void {
    for (const streams of this.#byPeer.values()) for (const stream of streams) stream.close(reason);
    this.closePlaintext(reason);
  }

  closePlaintext(reason: string): void {
    for (const stream of this.#plaintext) stream.close(reason);
  }

  /** Resolves once no stream is open. */
  whenEmpty(): Promise<void> {
    if (this.#size === 0) return Promise.resolve();
    return new Promise((resolve) => this.#onEmpty.push(resolve));
  }

  /** Resolves once no inbound stream is open. */
  whenNoInbound(): Promise<void> {
    if (this.#inbound === 0) return Promise.resolve();
    return new Promise((resolve) => this.#onNoInbound.push(resolve));
  }
}

function isInbound(stream: OpenStream | PlaintextStream): boolean {
  return !('peer' in stream) || stream.direction === 'inbound';
}

function keyOf(stream: OpenStream): string {
  return `${stream.direction} ${stream.peer.uri} ${stream.peer.serial} ${stream.isHttp === true}`;
}
