import type { Secret } from '@lictor/protocol/internal';

/** One call. On the wire a unary call is a stream with one message each way, so all methods have this form. */
export interface GrpcCall {
  /** From `x-consul-token`, or else the agent's default token. */
  readonly token: Secret;
  /** The caller's IP address; empty on a Unix socket. */
  readonly peer: string;
  /** Aborts when the call has ended for any reason. */
  readonly signal: AbortSignal;
  /** Returns the first message without consuming it. A method is called only after that message has arrived. */
  peek(): Uint8Array;
  /** Returns the next message, or undefined after the last. Flow control slows down a caller whose messages are not read. */
  read(): Promise<Uint8Array | undefined>;
  /** Resolves when the connection has taken the message, or the call has ended. */
  send(message: Uint8Array): Promise<void>;
  /** Marks the call as authorised. An unauthorised call may be reset to make room for others, so every long call needs this mark. */
  markAuthorized(): void;
  /** Ends the call with the status for an error. */
  fail(error: unknown): void;
}

/** The call ends when the promise settles. */
export type GrpcMethod = ((call: GrpcCall) => Promise<void>) & {
  /** True for a method with one request and one response. Metrics count the calls of all others as streams. */
  readonly isUnary?: boolean;
};

/** Methods by their name. */
export type GrpcService = Readonly<Record<string, GrpcMethod>>;
/** Services by their full name. */
export type GrpcServices = Readonly<Record<string, GrpcService>>;

/** Handles the messages in order. A plain loop over `read` would keep the last message in memory while it waits for the next. */
export async function forEachMessage(call: GrpcCall, handle: (message: Uint8Array) => Promise<void> | void): Promise<void> {
  const handleOne = async (message: Uint8Array | undefined): Promise<boolean> => {
    if (message !== undefined) await handle(message);
    return message !== undefined;
  };
  while (await call.read().then(handleOne));
}
