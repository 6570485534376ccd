import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import type { Answer } from './reply/answer.ts';
import type { HeaderList } from './reply/reply.ts';

/** Longer than the 90 s for which Go clients keep an idle connection, so that they never write to one that is being closed. */
export const KEEP_ALIVE_TIMEOUT_MS = 120_000;
/** Limits how long a request may take to arrive. Answers may take longer: blocking queries last 10 minutes. */
export const REQUEST_TIMEOUT_MS = 600_000;
export const HEADERS_TIMEOUT_MS = 30_000;

/** A request that has arrived whole, and that `direct/` or `http2/` has read in place of `node:http`. */
export interface WholeMessage {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<IncomingHttpHeaders>;
  readonly socket: Socket;
  readonly body: Buffer;
}

/** A request of HTTP/2 with a body. Other requests share its socket. It closes without `end` when the body is cut off. */
export interface Http2Upload extends Readable, Omit<WholeMessage, 'body'> {
  /** Makes the request's time limit start again whenever a part of the body arrives, until the returned function is called. */
  allowLongUpload(): () => void;
}

export type RequestMessage = IncomingMessage | WholeMessage | Http2Upload;

/** The parts of a request that decide which cached answer fits it. */
export type RequestHead = Pick<RequestMessage, 'url' | 'headers'>;

/** The way back to the client of one request. */
export interface Responder {
  /** The connection, unless other requests use it at the same time. */
  readonly socket?: Socket;
  /** True when a stream or a long answer has begun, so that no error can be answered. */
  readonly hasSentHeaders?: boolean;
  /** True when the client has left. */
  readonly isGone: boolean;
  /** Calls `listener` once, when the answer is written or the client has left. */
  onEnd(listener: (isAnswered: boolean) => void): void;
  /** @param isLast closes the connection after this answer */
  send(answer: Answer, isLast: boolean): void;
  /** Like `send`, in pieces. Resolves when the client has taken the body or has left. A client that stops reading counts as idle. */
  sendLong(answer: Answer, isLast: boolean): Promise<void>;
  /** Sends the headers at once, and returns the stream of the body. The direct path lacks this. */
  openStream?(status: number, headers: HeaderList, isLast: boolean): Writable;
  /** Closes the connection at once, or resets the stream of HTTP/2. */
  destroy(): void;
}
