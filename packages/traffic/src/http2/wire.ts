import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '@lictor/base';
import { Deadline, NEVER } from '../http/deadline.ts';
import { Outbox } from '../relay/outbox.ts';
import { attachSocket, type SocketHandler } from '../relay/socket.ts';
import { ByteQueue } from './core/byte-queue.ts';
import type { Session, SessionOutput } from './core/session.ts';

/** Bodies wait while the socket is full, but heads and answers to frames do not. A peer that lets this many of them pile up is dropped. */
const MAX_BYTES_WHILE_FULL = 16 * 1024 * 1024;
/** How long the peer has to read our last frames and to close the connection, after an orderly end and after a violation. */
const CLOSE_TIMEOUT_MS = 15_000;
const VIOLATION_TIMEOUT_MS = 1000;
const PROBE_INTERVAL_MS = 30_000;
/** A peer that sends nothing for this long after our frames gets a probe, which tells a slow application from a dead connection. */
const PROBE_AFTER_MS = 500;
const PROBE_TIMEOUT_MS = 1000;

export interface WireOptions<S extends Session> {
  readonly clock: Clock;
  /** How long the peer may leave the socket full. */
  readonly stallMs: number;
  readonly firstBytes?: Buffer | undefined;
  createSession(output: SessionOutput): S;
  /** Called once, when the session carries no more streams. The socket may stay open a little longer. */
  onEnded(): void;
  /** Called when the peer has answered neither the frames of a stream nor a probe. Default: the peer is not probed. */
  readonly onSilent?: (() => void) | undefined;
}

/**
 * Connects a session to its socket.
 *
 * 1. The frames of one turn of the event loop leave in one write.
 * 2. Input beyond the session's share of a turn waits for the next, and the socket is paused meanwhile.
 * 3. Reading goes on while the socket is full. Two peers that have both filled the buffers of TCP would otherwise wait for ever.
 */
export class Wire<S extends Session> implements SessionOutput, SocketHandler {
  readonly session: S;
  isFull = false;
  readonly #socket: Duplex;
  readonly #options: WireOptions<S>;
  readonly #outbox: Outbox;
  readonly #backlog = new ByteQueue();
  readonly #deadline: Deadline;
  readonly #answerDeadline: Deadline | undefined;
  /** What has been sent since the peer's last bytes. */
  #unanswered: 'nothing' | 'frames' | 'probe' = 'nothing';
  #probe: Timer | undefined;
  #bytesWhileFull = 0;
  #isTurnScheduled = false;
  /** Set during calls of the session and of the outbox, in which a stream that is no socket may deliver input. */
  #isCalling = false;
  #hasPeerFinished = false;
  #hasEnded = false;

  constructor(socket: Duplex, options: WireOptions<S>) {
    this.#socket = socket;
    this.#options = options;
    // The outbox uses only what every writable stream has.
    this.#outbox = new Outbox(socket as Socket, () => this.#onDrain());
    this.#deadline = new Deadline(options.clock, () => this.close());
    this.#answerDeadline = options.onSilent && new Deadline(options.clock, () => this.#onAnswerOverdue());
    this.session = options.createSession(this);
    // These bytes wait for the end of the turn, so no handler is called before the constructor has returned.
    if (options.firstBytes !== undefined) this.#backlog.push(options.firstBytes);
    attachSocket(socket, this);
  }

  get hasEnded(): boolean {
    return this.#hasEnded || this.#socket.destroyed;
  }

  onData(chunk: Buffer): void {
    this.#unanswered = 'nothing';
    this.#answerDeadline?.set(NEVER);
    this.flushLater();
    const taken = this.#backlog.length > 0 || this.#isCalling ? 0 : this.#receive(chunk);
    if (taken === chunk.length) return;
    this.#backlog.push(chunk.subarray(taken));
    this.#socket.pause();
  }

  /** HTTP/2 has no half-close: without the peer's window updates no stream can go on. */
  onFinish(): void {
    this.#hasPeerFinished = true;
    if (this.#backlog.length === 0) this.close();
  }

  onClosed(): void {
    this.close();
  }

  close(): void {
    this.session.writer.flush();
    this.#socket.destroy();
    this.#deadline.cancel();
    this.#end();
    this.session.close();
  }

  write(chunk: Buffer, head?: Buffer): void {
    if (this.#hasEnded || !this.#socket.writable) return;
    if (this.isFull) this.#bytesWhileFull += chunk.length + (head?.length ?? 0);
    if (this.#bytesWhileFull > MAX_BYTES_WHILE_FULL) return void this.#socket.destroy();
    if (this.#unanswered === 'nothing' && this.session.openStreams > 0) {
      this.#unanswered = 'frames';
      this.#answerDeadline?.set(PROBE_AFTER_MS);
    }
    const wasCalling = this.#isCalling;
    this.#isCalling = true;
    const hasRoom = this.#outbox.write(chunk, head);
    this.#isCalling = wasCalling;
    if (hasRoom || this.isFull) return;
    this.isFull = true;
    this.#deadline.set(this.#options.stallMs);
  }

  flushLater(): void {
    if (this.#isTurnScheduled) return;
    this.#isTurnScheduled = true;
    setImmediate(this.#endTurn);
  }

  /** Input is discarded until the peer closes too. Closing a socket with unread bytes sends a reset, which can erase our last frames. */
  shutDown(isViolation: boolean): void {
    this.session.writer.flush();
    if (this.#socket.writable) this.#outbox.end();
    if (!this.#socket.destroyed) this.#deadline.set(isViolation ? VIOLATION_TIMEOUT_MS : CLOSE_TIMEOUT_MS);
    this.#end();
  }

  /**
   * Closes the connection if the peer stops answering. After a GOAWAY, a peer on node:http2 can stop reading without closing, and the
   * streams would stay for ever. The probe is an empty SETTINGS frame, since gRPC servers limit how often they may be sent a PING.
   */
  watchPeer(): void {
    if (this.#probe === undefined && !this.#hasEnded) this.#probeLater(false);
  }

  #probeLater(awaitsAnswer: boolean): void {
    this.#probe = this.#options.clock.setTimer(PROBE_INTERVAL_MS, () => {
      if (awaitsAnswer && this.session.pendingSettings > 0) return this.close();
      this.session.sendSettings([]);
      this.#probeLater(true);
    });
  }

  #onAnswerOverdue(): void {
    if (this.#unanswered === 'probe') return this.#options.onSilent?.();
    this.#unanswered = 'probe';
    this.#answerDeadline?.set(PROBE_TIMEOUT_MS);
    this.session.sendSettings([]);
  }

  readonly #endTurn = (): void => {
    this.session.beginTurn();
    const hadBacklog = this.#backlog.length > 0;
    while (this.#backlog.length > 0) {
      const taken = this.#receive(this.#backlog.peek());
      if (taken === 0) break;
      this.#backlog.drop(taken);
    }
    this.#isTurnScheduled = false;
    this.session.writer.flush();
    if (this.#backlog.length > 0) this.flushLater();
    else if (this.#hasPeerFinished) this.close();
    else if (hadBacklog) this.#socket.resume();
  };

  #receive(chunk: Buffer): number {
    if (this.#socket.destroyed) return chunk.length;
    this.#isCalling = true;
    const taken = this.session.receive(chunk);
    this.#isCalling = false;
    return taken;
  }

  #onDrain(): void {
    if (this.#hasEnded) return;
    this.isFull = false;
    this.#bytesWhileFull = 0;
    this.#deadline.set(NEVER);
    this.session.sendWindows.wake();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#probe?.cancel();
    this.#answerDeadline?.cancel();
    this.#options.onEnded();
  }
}
