// A proxy and its successor exchange these messages over Node's IPC channel. The two may be of different releases, so a message keeps its
// meaning for good, and one of an unknown kind is ignored.

/** The variable that tells a process that its parent is the proxy which it replaces. */
export const SUCCESSOR_VARIABLE = 'LICTOR_SUCCESSOR';

export type SuccessorMessage =
  /** Asks for a listening socket. The successor waits for the answer before it asks again. */
  | { readonly kind: 'take'; readonly key: string }
  /** Names the proxies that are ready in the successor. It is repeated until `replaced` arrives. */
  | { readonly kind: 'serving'; readonly ids: readonly string[] };

export type PredecessorMessage =
  /** Answers `take`, with the socket's handle if the predecessor has one. */
  | { readonly kind: 'socket' }
  /** The predecessor stops accepting connections. */
  | { readonly kind: 'replaced' };

/** Returns the IDs of the proxies that are ready in this process, or undefined while it does not know its proxies. */
export type ServingIds = () => readonly string[] | undefined;
