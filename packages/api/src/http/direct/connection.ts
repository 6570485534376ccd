import type { Socket } from 'node:net';
import type { SliceQueue, WriteBatch } from '@lictor/base/system';
import type { Responder, WholeMessage } from '../exchange.ts';
import type { Answer } from '../reply/answer.ts';
import { writeLong } from '../reply/write-long.ts';
import { type ReadRequest, RequestReader } from './request-reader.ts';

/** From this size of its first bytes on, a request costs `node:http` about a millisecond, and 200 of them held up other callers for 250 ms. */
const LARGE_READ_BYTES = 32 * 1024;

export interface DirectOptions {
  readonly maxHeaderBytes: number;
  /** How long a new connection may be silent, and how long one that has been used. */
  readonly firstRequestMs: number;
  readonly keepAliveMs: number;
  readonly writes: WriteBatch;
  /** Begins to answer a request. It returns false, and has had no effect, when the request needs `node:http`. */
  readonly serve: (message: WholeMessage, responder: Responder) => boolean;
  /** Gives the socket to `node:http` for the rest of its life. */
  readonly handOver: (socket: Socket) => void;
  /** Spreads the hand-overs of many large requests over several turns of the event loop. */
  readonly handOvers: SliceQueue;
  /** The lines that end the head of an answer, with the empty one. */
  readonly lastLines: (isLast: boolean) => string;
}

/**
 * Serves the plain requests of a connection, one after the other and straight from the socket. With the first request that is not plain,
 * the connection passes to `node:http`, which reads that request from its first byte.
 */
export class DirectConnection {
  readonly socket: Socket;
  readonly #options: DirectOptions;
  readonly #onGone: () => void;
  readonly #reader: RequestReader;
  /** The request that waits for its answer. */
  #open: DirectResponder | undefined;
  #isServing = false;
  #isLeaving = false;

  /** @param onGone is called when the connection has closed or has left the direct path */
  constructor(socket: Socket, options: DirectOptions, onGone: () => void) {
    this.socket = socket;
    this.#options = options;
    this.#onGone = onGone;
    this.#reader = new RequestReader(options.maxHeaderBytes);
    for (const [event, listener] of this.#listeners) socket.on(event, listener);
    socket.setTimeout(options.firstRequestMs);
  }

  /** Closes the connection after what was written, unless a request waits for its answer. */
  closeIfIdle(): void {
    if (this.#open === undefined) this.socket.destroySoon();
  }

  destroy(): void {
    this.socket.destroy();
  }

  /** Writes the answer to the open request, and goes on with the next one. */
  write({ head, body }: Answer, isLast: boolean): void {
    const socket = this.socket;
    const wholeHead = head + this.#options.lastLines(isLast);
    this.#options.writes.hold(socket);
    if (typeof body === 'string') {
      socket.write(wholeHead + body);
    } else {
      socket.write(wholeHead, 'latin1');
      socket.write(body);
    }
    this.#finish(isLast);
  }

  async writeLong({ head, body }: Answer, isLast: boolean): Promise<void> {
    const { socket } = this;
    const close = (): void => this.destroy();
    socket.setTimeout(this.#options.keepAliveMs, close).write(head + this.#options.lastLines(isLast), 'latin1');
    await writeLong(socket, body);
    socket.off('timeout', close);
    this.#finish(isLast);
  }

  #finish(isLast: boolean): void {
    const { socket } = this;
    if (isLast) socket.destroySoon();
    else if (socket.timeout !== this.#options.keepAliveMs) socket.setTimeout(this.#options.keepAliveMs);
    this.#open = undefined;
    if (!this.#isServing) this.#awaitNext();
  }

  readonly #listeners = Object.entries({
    data: (chunk: Buffer): void => this.#serve(chunk),
    drain: (): void => this.#awaitNext(),
    // A client that has closed its sending side still gets the answers to its requests (RFC 9112 section 9.6).
    end: (): void => this.#awaitNext(),
    timeout: (): void => {
      if (this.#open === undefined) this.destroy();
    },
    error: (): void => this.destroy(),
    close: (): void => {
      this.#open?.end(false);
      this.#onGone();
    },
  });

  /**
   * Serves requests until one has to wait, for its answer or for a client that does not read. The rest of `bytes` goes back into the socket,
   * which so stops reading, and does not end before `node:http` has had the chance to take over.
   */
  #serve(bytes: Buffer): void {
    const socket = this.socket;
    let start = 0;
    let isPlain = true;
    this.#isServing = true;
    while (isPlain && start < bytes.length && this.#open === undefined && socket.writable && !socket.writableNeedDrain) {
      const request = this.#reader.read(bytes, start);
      isPlain = request !== undefined && this.#begin(request);
      if (isPlain) start = request?.end ?? start;
    }
    this.#isServing = false;
    const hasRest = start < bytes.length && socket.writable;
    if (hasRest) socket.pause().unshift(bytes.subarray(start));
    if (!isPlain && bytes.length >= LARGE_READ_BYTES) this.#handOverInTurn();
    else if (!isPlain) this.#handOver();
    else if (!hasRest) this.#awaitNext();
  }

  #awaitNext(): void {
    if (this.#isLeaving) return;
    if (!this.socket.readableEnded) this.socket.resume();
    else if (this.#open === undefined) this.socket.destroySoon();
  }

  #begin({ method, url, headers, body }: ReadRequest): boolean {
    const { socket } = this;
    return this.#options.serve({ method, url, headers, socket, body }, (this.#open = new DirectResponder(this, socket)));
  }

  /** The socket stays paused with its unread bytes, and keeps the listeners that notice its end. */
  #handOverInTurn(): void {
    this.#isLeaving = true;
    void this.#options.handOvers.turn().then(() => {
      if (!this.socket.destroyed) this.#handOver();
    });
  }

  #handOver(): void {
    this.#leave();
    this.#options.handOver(this.socket);
    this.socket.resume();
  }

  #leave(): void {
    this.socket.pause().setTimeout(0);
    for (const [event, listener] of this.#listeners) this.socket.off(event, listener);
    this.#onGone();
  }
}

class DirectResponder implements Responder {
  readonly socket: Socket;
  readonly #connection: DirectConnection;
  #listeners: ((isAnswered: boolean) => void)[] | undefined;

  constructor(connection: DirectConnection, socket: Socket) {
    this.#connection = connection;
    this.socket = socket;
  }

  get isGone(): boolean {
    return !this.socket.writable;
  }

  onEnd(listener: (isAnswered: boolean) => void): void {
    (this.#listeners ??= []).push(listener);
  }

  send(answer: Answer, isLast: boolean): void {
    if (this.isGone) return;
    this.#connection.write(answer, isLast);
    this.end(true);
  }

  async sendLong(answer: Answer, isLast: boolean): Promise<void> {
    if (this.isGone) return;
    await this.#connection.writeLong(answer, isLast);
    this.end(true);
  }

  destroy(): void {
    this.#connection.destroy();
  }

  end(isAnswered: boolean): void {
    if (this.#listeners !== undefined) for (const listener of this.#listeners.splice(0)) listener(isAnswered);
  }
}
