import type { Readable } from 'node:stream';

export interface StoredObject {
  readonly key: string;
  readonly sizeBytes: number;
  /** Milliseconds since the Unix epoch. */
  readonly modifiedAtMs: number;
}

/** Objects by key. Every method throws an error that names the action, the object and the cause. */
export interface ObjectStore {
  /** Stores all of `content` or nothing. A file is stored from its read stream. */
  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** The caller reads the stream to its end, or destroys it. */
  get(key: string, signal?: AbortSignal): Promise<Readable>;
  /** Returns the objects whose keys begin with `prefix`, in the order of their keys. */
  list(prefix: string, signal?: AbortSignal): Promise<StoredObject[]>;
  /** An object that does not exist counts as deleted. One that Object Lock protects stays without an error. */
  delete(key: string, signal?: AbortSignal): Promise<void>;
}
