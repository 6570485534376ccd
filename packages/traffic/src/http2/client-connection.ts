import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Clock, Timer } from '@lictor/protocol';
import type { HttpFailure } from '../http/exchange.ts';
import type { ClientExchange } from './client-exchange.ts';
import { MAX_STREAMS, SESSION_OPTIONS, startSession } from './session.ts';
import { PROTOCOL_ERROR, REFUSED_STREAM } from './stream.ts';
import type { ReceiveWindows } from './windows.ts';
import { Wire } from './wire.ts';

const SETTINGS_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 60_000;
/** A connection is retired after this many requests, which use half of the stream ids that a client has. */
const MAX_REQUESTS = 2 ** 29;
const [NODE_MAJOR = 0, NODE_MINOR = 0] = process.versions.node.split('.').map(Number);
/** Whether Node keeps reading a session while a write is unfinished. Node 24.17 does not and so needs a `Wire`; these later versions do. */
const READS_WHILE_WRITING = NODE_MAJOR > 26 || (NODE_MAJOR === 26 && NODE_MINOR >= 10) || (NODE_MAJOR === 24 && NODE_MINOR >= 24);

/** One connection of a pool. It takes requests once the server's SETTINGS frame has given the limit of concurrent streams. */
export class ClientConnection {
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;
  readonly #windows: ReceiveWindows;
  readonly #clock: Clock;
  #timer: Timer | undefined;
  #streamLimit = 0;
  #openStreams = 0;
  #requests = 0;
  #isRetired = false;
  /** The server's GOAWAY promises that it has not processed streams above this one. */
  #lastStreamId = Number.POSITIVE_INFINITY;
  #goawayCode: number | undefined;

  /** `onSettled` is called once: when the connection is ready, or with the reason why it never will be. */
  constructor(socket: Socket, clock: Clock, onSettled: (failure?: HttpFailure) => void) {
    this.#socket = socket;
    this.#clock = clock;
    const wire = READS_WHILE_WRITING ? socket : new Wire(socket);
    // The URL only supplies the authority of requests that have none.
    this.#session = process
      .getBuiltinModule('node:http2')
      .connect('http://localhost', { ...SESSION_OPTIONS, createConnection: () => wire });
    const onEarlyClose = (): void =>
      onSettled({ kind: 'connect', reason: 'the server has closed the connection or does not speak HTTP/2' });
    this.#timer = clock.setTimer(SETTINGS_TIMEOUT_MS, () => socket.destroy());
    socket.once('close', onEarlyClose).once('close', () => this.#timer?.cancel());
    this.#session.on('error', () => socket.destroy());
    this.#session.on('goaway', (code, lastStreamId) => {
      this.#goawayCode = code;
      this.#lastStreamId = lastStreamId;
    });
    this.#session.on('remoteSettings', ({ maxConcurrentStreams = MAX_STREAMS }) => {
      this.#streamLimit = Math.min(maxConcurrentStreams, MAX_STREAMS);
    });
    this.#session.once('remoteSettings', () => {
      socket.off('close', onEarlyClose);
      this.#restartIdleTimer();
      onSettled();
    });
    this.#windows = startSession(this.#session, wire, clock);
  }

  get hasRoom(): boolean {
    return this.#openStreams < this.#streamLimit && !this.#isRetired && !this.#session.closed && !this.#isLost;
  }

  get #isLost(): boolean {
    return this.#session.destroyed || this.#socket.destroyed;
  }

  send(exchange: ClientExchange): void {
    let stream: ClientHttp2Stream;
    try {
      stream = this.#session.request(exchange.fields, { endStream: !exchange.hasBody, waitForTrailers: exchange.hasBody });
    } catch {
      return exchange.fail({ kind: 'reset', reason: 'the request cannot be sent in HTTP/2' });
    }
    const wasIdle = this.#requests > 0 && this.#openStreams === 0;
    this.#openStreams++;
    if (++this.#requests === MAX_REQUESTS) this.#isRetired = true;
    this.#restartIdleTimer();
    stream.on('close', () => {
      this.#openStreams--;
      exchange.streamClosed(stream, () => this.#failureOf(stream, wasIdle));
      this.#restartIdleTimer();
    });
    exchange.start(stream, this.#windows);
  }

  /** Takes no more requests, and closes after the last one. */
  retire(): void {
    this.#isRetired = true;
    this.#restartIdleTimer();
  }

  close(): void {
    this.#socket.destroy();
  }

  #failureOf({ id = 0, rstCode }: ClientHttp2Stream, wasIdle: boolean): HttpFailure {
    // REFUSED_STREAM also marks a stream that a GOAWAY overtook before it was sent. But Node copies the code of a GOAWAY to all open
    // streams, so the code proves nothing when the GOAWAY itself carried it.
    const isRefused = rstCode === REFUSED_STREAM && this.#goawayCode !== REFUSED_STREAM;
    if (isRefused || id > this.#lastStreamId) return { kind: 'refused', reason: 'the server has refused the stream' };
    if (this.#isLost) return { kind: wasIdle ? 'stale' : 'reset', reason: 'the connection closed before the response was complete' };
    return { kind: 'reset', reason: `the stream was reset with the HTTP/2 error code ${rstCode}`, isMalformed: rstCode === PROTOCOL_ERROR };
  }

  #restartIdleTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#openStreams > 0 || this.#socket.destroyed) return;
    if (this.#isRetired) this.#session.close();
    this.#timer = this.#clock.setTimer(IDLE_TIMEOUT_MS, () => (this.#isRetired ? this.close() : this.retire()));
  }
}
