import type { DetachedSocket } from '@lictor/base/system';

export interface HttpSetup {
  readonly kind: 'http';
  readonly keepAliveMs: number;
}

/** A kept answer as a thread sends it. Each character of its texts is one byte. */
export interface HttpCopy {
  /** The head without `Date`, the headers of the connection and the empty line. */
  readonly head: string;
  readonly body: string;
  /** The path of the endpoint, by which the metrics count the request. */
  readonly path: string;
}

export type ToHttpThread =
  | { readonly kind: 'connection'; readonly id: number; readonly connection: DetachedSocket }
  /** Asks for all connections back. */
  | { readonly kind: 'recall' };

/** A connection that comes back, with the bytes of the requests that have no answer yet. */
export interface Returned {
  readonly kind: 'returned';
  readonly id: number;
  readonly connection: DetachedSocket;
  readonly unread: Uint8Array;
  /** How many requests the thread has answered before one that it could not. It is absent for a connection that was recalled. */
  readonly answersUntilMiss: number | undefined;
}

export type FromHttpThread = { readonly kind: 'ready' } | { readonly kind: 'closed'; readonly id: number } | Returned;
