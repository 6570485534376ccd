import type { QueryMeta } from './query.ts';

export interface Read<Request, Value> {
  readonly kind: 'read';
  readonly request: Request;
  readonly reply: ReadReply<Value>;
}

/** A method that changes something outside of the state, and can be repeated without harm. It answers like a read. */
export interface Idempotent<Request, Value> extends Read<Request, Value> {
  /** This member only distinguishes the type. No value has it. */
  readonly isIdempotent?: true;
}

export interface Write<Request, Value> {
  readonly kind: 'write';
  readonly request: Request;
  readonly reply: WriteReply<Value>;
}

/** Identical blocking reads get the same `value` object, so that callers can cache its serialised form by identity. */
export interface ReadReply<Value> {
  readonly meta: QueryMeta;
  readonly value: Value;
  /** Present when the caller has asked for it with `wantsValidity`, and a server in the same process can revalidate the answer. */
  readonly validity?: Validity;
  /** Present when the caller has asked for it with `wantsUpdates`, and the server offers it. The caller has to `follow` or `cancel` it. */
  readonly updates?: Subscription;
}

/** The later answers to a read. Each is made with the permissions that the token has then, and their indexes never go back. */
export interface Subscription {
  /** Starts the delivery. The subscriber may be called before this returns. */
  follow(subscriber: Subscriber): void;
  cancel(): void;
}

export interface Subscriber {
  onUpdate(reply: ReadReply<unknown>): void;
  /** Is called when the server cannot go on. The subscriber then repeats its read, which finds another server or fails with the reason. */
  onEnd(): void;
}

/** Lets the holder of an answer use it in place of the same read, for as long as that read would get the same answer. */
export interface Validity {
  /** Whether the answer can pass only in `confirm`, because each use needs a word from another server. */
  readonly needsConfirmation?: boolean;
  /**
   * Whether the state that was read, the caller's permissions and the server's right to answer are unchanged. The server's metrics count
   * each `true` as a read, unless `isCounted` is false. After a `false` the holder drops the answer.
   * @param answers how many requests get the answer after a `true`. Each counts against the server's request limits. Default: 1
   */
  holds(isCounted?: boolean, answers?: number): boolean;
  /**
   * Takes the place of `holds` for a consistent read, for which that is always false. It has a quorum confirm the leader, as the read itself
   * would, and then makes the same checks. It never rejects.
   */
  confirm?(): Promise<boolean>;
  /** The present `lastContactMs` of the answer's meta, which is the only part that changes while the answer is valid. */
  lastContactMs(): number;
}

export interface WriteReply<Value> {
  /** The log index at which the write was applied. The write is visible on every server that has applied this index. */
  readonly index: number;
  readonly value: Value;
}
