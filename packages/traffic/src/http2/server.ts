import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '@lictor/base';
import { Deadline, NEVER, STALL_MS } from '../http/deadline.ts';
import type { Caller, HttpFailure, HttpHandler, ServedConnection } from '../http/exchange.ts';
import type { HeaderLimit } from '../http/headers.ts';
import { ServerSession, type ServerSessionOwner } from './core/server-session.ts';
import { MAX_STREAMS } from './core/session.ts';
import type { Stream, StreamHandler } from './core/stream.ts';
import { type Http2ServerLink, ServerExchange } from './server-exchange.ts';
import { Wire } from './wire.ts';

/** The options of `serveHttp`. They apply to HTTP/1 too, except for `maxStreams`. */
export interface Http2ServerOptions {
  /** The clock for all timeouts of the connection, usually `systemClock` of `@lictor/protocol/system`. */
  readonly clock: Clock;
  /** How long the connection stays open without a request, in milliseconds. The default is one hour, and 0 means no limit. */
  readonly idleTimeoutMs?: number;
  /**
   * Returns the limit for the names and values of a request's headers together, in bytes. The default is 96 KiB, or 64 KiB for the whole
   * head when `serveHttp` serves HTTP/1.
   */
  readonly maxHeaderBytes?: HeaderLimit | undefined;
  /** How many requests an HTTP/2 client may have in progress at a time. The default is 1,024, and `Infinity` means no limit. */
  readonly maxStreams?: number;
  /** Bytes that the caller has already read from the socket. Default: none. */
  readonly firstBytes?: Buffer;
}

export const DEFAULT_IDLE_TIMEOUT_MS = 3_600_000;
/** How long a client that does not answer PING may go on opening streams after the first GOAWAY. Envoy waits as long. */
const DRAIN_TIMEOUT_MS = 5000;
const CANCELLED: HttpFailure = { kind: 'cancelled', reason: 'the client has reset the stream or closed the connection' };

/** Serves HTTP/2 on a connection whose client begins with the preface. */
export function serveHttp2(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions): ServedConnection {
  return new ServerConnection(socket, caller, handler, options);
}

class ServerConnection implements ServedConnection, ServerSessionOwner, Http2ServerLink {
  readonly clock: Clock;
  readonly caller: Caller;
  readonly handler: HttpHandler;
  readonly maxHeaderBytes: HeaderLimit | undefined;
  cancellation = CANCELLED;
  readonly #wire: Wire<ServerSession>;
  readonly #idleMs: number;
  readonly #idle: Deadline;
  #drainTimer: Timer | undefined;

  constructor(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions) {
    const { clock, idleTimeoutMs = DEFAULT_IDLE_TIMEOUT_MS, maxStreams = MAX_STREAMS, firstBytes } = options;
    this.clock = clock;
    this.caller = caller;
    this.handler = handler;
    this.maxHeaderBytes = options.maxHeaderBytes;
    this.#idleMs = idleTimeoutMs > 0 ? idleTimeoutMs : NEVER;
    this.#idle = new Deadline(clock, () => this.drain());
    this.#wire = new Wire(socket, {
      clock,
      stallMs: STALL_MS,
      firstBytes,
      createSession: (output) => new ServerSession(output, clock, maxStreams, this),
      onEnded: () => {
        this.#idle.cancel();
        this.#drainTimer?.cancel();
      },
    });
    this.onIdle();
  }

  drain(): void {
    if (this.#drainTimer !== undefined || this.#wire.hasEnded) return;
    this.#drainTimer = this.clock.setTimer(DRAIN_TIMEOUT_MS, () => this.#wire.session.refuseNewStreams());
    this.#wire.session.drain();
  }

  close(reason: string): void {
    this.cancellation = { kind: 'cancelled', reason };
    this.#wire.close();
  }

  onStream(stream: Stream): StreamHandler {
    this.#idle.set(NEVER);
    return new ServerExchange(stream, this);
  }

  onIdle(): void {
    this.#idle.set(this.#idleMs);
  }

  onGoaway(): void {
    this.drain();
  }

  onClosing(): void {
    this.#drainTimer?.cancel();
    this.#wire.watchPeer();
  }
}
