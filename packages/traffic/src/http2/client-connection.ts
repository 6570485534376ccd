import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Clock, Timer } from '@lictor/protocol';
import type { HttpFailure } from '../http/exchange.ts';
import type { ClientExchange } from './client-exchange.ts';
import { MAX_STREAMS, SESSION_OPTIONS, startSession } from './session.ts';
import { PROTOCOL_ERROR, REFUSED_STREAM } from './stream.ts';

const SETTINGS_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 60_000;
/** Half of the stream ids that a client has. */
const MAX_REQUESTS = 2 ** 29;

/** One connection of a pool. It takes requests once the server's settings have told how many it may have. */
export class ClientConnection {
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;
  readonly #clock: Clock;
  #timer: Timer | undefined;
  #streamLimit = 0;
  #openStreams = 0;
  #requests = 0;
  #isRetired = false;
  /** The server's GOAWAY promises that it has not processed streams above this one. */
  #lastStreamId = Number.POSITIVE_INFINITY;

  /** `onSettled` is called once: when the connection is ready, or with the reason why it never will be. */
  constructor(socket: Socket, clock: Clock, onSettled: (failure?: HttpFailure) => void) {
    this.#socket = socket;
    this.#clock = clock;
    // The URL only supplies the authority of requests that have none.
    this.#session = process
      .getBuiltinModule('node:http2')
      .connect('http://localhost', { ...SESSION_OPTIONS, createConnection: () => socket });
    const onEarlyClose = (): void =>
      onSettled({ kind: 'connect', reason: 'the server has closed the connection or does not speak HTTP/2' });
    this.#timer = clock.setTimer(SETTINGS_TIMEOUT_MS, () => socket.destroy());
    socket.once('close', onEarlyClose).once('close', () => this.#timer?.cancel());
    this.#session.on('error', () => socket.destroy());
    this.#session.on('goaway', (_code, lastStreamId) => {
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
    startSession(this.#session, socket, clock);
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
      exchange.streamClosed(stream, () => this.#explain(stream, wasIdle));
      this.#restartIdleTimer();
    });
    exchange.start(stream);
  }

  /** Takes no more requests, and closes after the last one. */
  retire(): void {
    this.#isRetired = true;
    this.#restartIdleTimer();
  }

  close(): void {
    this.#socket.destroy();
  }

  #explain({ id = 0, rstCode }: ClientHttp2Stream, wasIdle: boolean): HttpFailure {
    if (id > this.#lastStreamId || (rstCode === REFUSED_STREAM && !this.#isLost))
      return { kind: 'refused', reason: 'the server has refused the stream' };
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
