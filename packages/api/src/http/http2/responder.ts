import type { ServerHttp2Stream } from 'node:http2';
import type { Writable } from 'node:stream';
import type { Clock, Timer } from '@lictor/base';
import { KEEP_ALIVE_TIMEOUT_MS, type Responder } from '../exchange.ts';
import type { Answer } from '../reply/answer.ts';
import type { HeaderList } from '../reply/reply.ts';
import { PIECE_BYTES, writeLong } from '../reply/write-long.ts';
import type { Reservation } from './client-budget.ts';
import { toResponseHeaders } from './headers.ts';

/** What a response of unknown size counts as, for its buffers and its compressor or open file. */
export const STREAMED_RESPONSE_BYTES = 512 * 1024;

/** Answers on one stream. No answer closes the connection: a stopping agent has told the client by GOAWAY. */
export class Http2Responder implements Responder {
  readonly #stream: ServerHttp2Stream;
  readonly #reservation: Reservation;
  readonly #clock: Clock;
  #isAnswered = false;
  #deadline: Timer | undefined;

  constructor(stream: ServerHttp2Stream, reservation: Reservation, clock: Clock) {
    this.#stream = stream;
    this.#reservation = reservation;
    this.#clock = clock;
    stream.once('close', () => {
      this.#deadline?.cancel();
      reservation.release();
    });
  }

  get isGone(): boolean {
    return this.#stream.closed || this.#stream.destroyed;
  }

  get hasSentHeaders(): boolean {
    return this.#stream.headersSent;
  }

  onEnd(listener: (isAnswered: boolean) => void): void {
    this.#stream.once('close', () => listener(this.#isAnswered));
  }

  send(answer: Answer): void {
    if (!this.#reserve(answer.body.length)) return;
    if (answer.body.length > PIECE_BYTES) this.sendLong(answer).catch(() => this.destroy());
    else this.sendShort(answer);
  }

  /** Sends an answer without asking the client's budget for room. */
  sendShort(answer: Answer): void {
    if (this.#begin(answer)) this.#stream.end(answer.body);
  }

  async sendLong(answer: Answer): Promise<void> {
    if (!this.#begin(answer)) return;
    this.#stream.on('drain', () => this.#restartDeadline());
    await writeLong(this.#stream, answer.body);
    this.#stream.end();
  }

  openStream(status: number, headers: HeaderList): Writable {
    if (this.#reserve(STREAMED_RESPONSE_BYTES)) this.#stream.respond(toResponseHeaders(status, headers));
    return this.#stream;
  }

  /** Without an error the reset has the code NO_ERROR, and some clients would accept a truncated snapshot. */
  destroy(): void {
    this.#stream.destroy(new Error('the response was cut off'));
  }

  /** Resets the stream when the budget has no room. @returns whether the stream is open */
  #reserve(bytes: number): boolean {
    if (!this.isGone && !this.#reservation.growTo(bytes)) this.destroy();
    return !this.isGone;
  }

  /** Sends the headers. @returns whether a body may follow, which is not so for HEAD or a client that has left */
  #begin({ status, headers }: Answer): boolean {
    if (this.isGone) return false;
    this.#stream.respond(toResponseHeaders(status, headers));
    this.#isAnswered = true;
    this.#restartDeadline();
    return !this.#stream.writableEnded;
  }

  /** Limits the time for which a client can leave an answer unread, or go on sending a body that the agent discards. */
  #restartDeadline(): void {
    this.#deadline?.cancel();
    this.#deadline = this.#clock.setTimer(KEEP_ALIVE_TIMEOUT_MS, () => this.destroy());
  }
}
