import type { TLSSocket } from 'node:tls';
import type { Clock, Timer } from '@lictor/base';
import { type Refusal, REFUSAL, StreamFailure } from '@lictor/traffic/internal';
import {
  decodeLaneOffer,
  decodeRefusal,
  encodeAccept,
  encodeFrame,
  encodeRefusal,
  FRAME,
  FrameError,
  type FrameType,
  type LaneOffer,
} from './frame.ts';
import { TunnelStream } from './stream.ts';
import { TunnelWire } from './wire.ts';

/** Events for the owner of a tunnel. */
export interface TunnelEvents {
  /** Callee only: the peer requests a stream to this service. Answer with `accept` or `refuse`. */
  onOpen?(service: string): void;
  /** Caller only: the answer to `open`. */
  onAccept?(stream: TunnelStream, offer: LaneOffer | undefined): void;
  onRefuse?(refusal: Refusal): void;
  /** The stream has finished in both directions, and the connection can carry another one. */
  onIdle?(): void;
  /** The peer asks for no further streams on this connection. */
  onRetire?(): void;
  /** The last event. The error is a `FrameError` when the peer violated the protocol. */
  onClosed?(error?: Error): void;
}

/** `opening`: an `open` frame was sent or received and is not answered yet. `closed` is final. */
type State = 'idle' | 'opening' | 'streaming' | 'closed';

/** How long the connection stays open after a refusal, so that the peer can read the reason. */
const LINGER_MS = 2000;
/** How long a slow peer may take to make room for the bytes before a `reset`. */
const FLUSH_MS = 30_000;

/** One mTLS connection that carries streams one after another, for both sides. Only the caller may open streams. */
export class TunnelConnection {
  readonly socket: TLSSocket;
  readonly wire: TunnelWire;
  readonly #role: 'caller' | 'callee';
  readonly #events: TunnelEvents;
  readonly #clock: Clock;
  #state: State = 'idle';
  #stream: TunnelStream | undefined;
  #retired = false;

  constructor(socket: TLSSocket, role: 'caller' | 'callee', events: TunnelEvents, clock: Clock) {
    this.socket = socket;
    this.#role = role;
    this.#events = events;
    this.#clock = clock;
    this.wire = new TunnelWire(socket, {
      onData: (piece) => this.#onData(piece),
      onControl: (type, payload) => this.#onControl(type, payload),
      onDrain: () => this.#stream?.drained(),
      onEnd: (error) => this.#close(error),
    });
  }

  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Whether the peer has asked for no further streams. */
  get isRetired(): boolean {
    return this.#retired;
  }

  /**
   * Caller: requests a stream. The answer is `onAccept`, `onRefuse` or `onClosed`. The stream exists only once it is accepted, so a caller
   * that gets no answer has sent none of its bytes, and can safely try another instance.
   */
  open(service: string): void {
    this.#state = 'opening';
    this.wire.writeFrame(encodeFrame(FRAME.open, service));
  }

  /** Callee: accepts the stream that `onOpen` announced. */
  accept(offer?: LaneOffer): TunnelStream {
    this.wire.writeFrame(encodeAccept(offer));
    return this.#createStream();
  }

  /** Refuses a stream with a reason, then closes the connection. Frames that the caller has sent already are read and dropped. */
  refuse(refusal: Refusal): void {
    if (this.#state === 'closed') return;
    this.#destroyLater();
    this.#lastFrame(encodeRefusal(FRAME.refuse, refusal));
  }

  /** Asks the peer to open no further streams. The peer closes the connection when the present stream has ended. */
  retire(): void {
    if (this.#state !== 'closed') this.wire.writeFrame(encodeFrame(FRAME.retire));
  }

  /** Closes an idle connection. */
  end(): void {
    this.#close(undefined);
  }

  /** Closes the connection without waiting for the peer. The kernel still delivers the last stream to a peer that is only slow to read it. */
  abandon(): void {
    this.end();
    this.socket.destroySoon();
  }

  destroy(): void {
    this.socket.destroy();
    this.#close(undefined);
  }

  #createStream(): TunnelStream {
    this.#state = 'streaming';
    this.#stream = new TunnelStream(this.wire, {
      finished: () => this.#onStreamFinished(),
      reset: (refusal, isComplete) => this.#reset(refusal, isComplete),
    });
    return this.#stream;
  }

  #onStreamFinished(): void {
    if (this.#state !== 'streaming') return;
    this.#stream = undefined;
    this.#state = 'idle';
    this.wire.resume();
    this.#events.onIdle?.();
  }

  #reset(refusal: Refusal, isComplete: boolean): void {
    if (this.#state === 'closed') return;
    this.#stream = undefined;
    // A complete stream waits for its reader, however slow. The peer closes the connection when it gets to the frame.
    if (!isComplete || refusal.code !== REFUSAL.reset) this.#destroyLater();
    this.#lastFrame(encodeRefusal(FRAME.reset, refusal));
  }

  /** Sends a last frame and keeps reading for a while: closing with unread bytes would reset the connection and could lose the frame. */
  #lastFrame(frame: Buffer): void {
    this.#state = 'closed';
    this.wire.writeFrame(frame);
    this.wire.close();
    this.#events.onClosed?.();
  }

  #destroyLater(): void {
    const destroyAfter = (delayMs: number): Timer => this.#clock.setTimer(delayMs, () => this.socket.destroy());
    let timer = destroyAfter(FLUSH_MS);
    this.socket.once('finish', () => {
      timer.cancel();
      timer = destroyAfter(LINGER_MS);
    });
    this.socket.once('close', () => timer.cancel());
  }

  #onData(piece: Buffer): void {
    if (this.#stream !== undefined) this.#stream.received(piece);
    else if (this.#state !== 'closed') throw new FrameError('data outside a stream');
  }

  #onControl(type: FrameType, payload: Buffer): void {
    if (this.#state === 'closed') return;
    switch (type) {
      case FRAME.open:
        this.#expect(this.#role === 'callee' && this.#state === 'idle', 'open');
        this.#state = 'opening';
        this.#events.onOpen?.(payload.toString('utf8'));
        return;
      case FRAME.accept:
        this.#expect(this.#role === 'caller' && this.#state === 'opening', 'accept');
        this.#events.onAccept?.(this.#createStream(), decodeLaneOffer(payload));
        return;
      case FRAME.refuse:
        this.#refused(decodeRefusal(payload));
        return;
      case FRAME.finish:
        this.#expect(this.#state === 'streaming', 'finish');
        this.#stream?.peerFinished();
        return;
      case FRAME.reset:
        // The stream may have ended here already, when the peer's `reset` has crossed our `finish`.
        this.#stream?.fail(new StreamFailure(decodeRefusal(payload)));
        this.destroy();
        return;
      case FRAME.retire:
        this.#retired = true;
        this.#events.onRetire?.();
        return;
      default:
        throw new FrameError(`frame of type ${type} outside a lane`);
    }
  }

  /** A refusal answers `open`, or comes before it when the callee refuses the caller's certificate. */
  #refused(refusal: Refusal): void {
    this.#expect(this.#state !== 'streaming', 'refuse');
    this.#events.onRefuse?.(refusal);
    this.destroy();
  }

  #expect(legal: boolean, frame: string): void {
    if (!legal) throw new FrameError(`${frame} frame in state ${this.#state}`);
  }

  #close(error: Error | undefined): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#stream?.fail(error ?? new Error('tunnel closed by peer'));
    this.#stream = undefined;
    this.wire.close();
    this.#events.onClosed?.(error);
  }
}

/** Refuses the certificate of a tunnel's peer, and tells it the reason. */
export function refuseTunnel(socket: TLSSocket, role: 'caller' | 'callee', reason: string, clock: Clock): void {
  new TunnelConnection(socket, role, {}, clock).refuse({ code: REFUSAL.unauthenticated, reason });
}
