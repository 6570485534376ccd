import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Answer } from './reply/answer.ts';

/** Longer than the 90 s for which Go clients keep an idle connection, so that they never write to one that is being closed. */
export const KEEP_ALIVE_TIMEOUT_MS = 120_000;

/** A request that has arrived whole, and that `direct/` has read in place of `node:http`. */
export interface WholeMessage {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<IncomingHttpHeaders>;
  readonly socket: Socket;
  readonly body: Buffer;
}

export type RequestMessage = IncomingMessage | WholeMessage;

/** The parts of a request that decide which cached answer fits it. */
export type RequestHead = Pick<RequestMessage, 'url' | 'headers'>;

/** The way back to the client of one request. */
export interface Responder {
  readonly socket: Socket;
  /** True when the client has left. */
  readonly isGone: boolean;
  /** Calls `listener` once, when the answer is written or the client has left. */
  onEnd(listener: (isAnswered: boolean) => void): void;
  /** @param isLast closes the connection after this answer */
  send(answer: Answer, isLast: boolean): void;
  /** Like `send`, in pieces. Resolves when the client has taken the body or has left. A client that stops reading counts as idle. */
  sendLong(answer: Answer, isLast: boolean): Promise<void>;
  /** Closes the connection at once. */
  destroy(): void;
}
