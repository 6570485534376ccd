import { GossipError } from '../errors.ts';

const HEAD_BYTES = 4;

/** Adds the length prefix to a message on a stream. */
export function frame(bytes: Uint8Array): Buffer {
  const framed = Buffer.alloc(HEAD_BYTES + bytes.length);
  framed.writeUInt32BE(bytes.length);
  framed.set(bytes, HEAD_BYTES);
  return framed;
}

/** Collects the chunks of one frame. Memory grows with the received bytes, not with the announced length. */
export class FrameCollector {
  readonly #maxBytes: number;
  readonly #chunks: Buffer[] = [];
  #length = 0;
  #announced: number | undefined;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** The number of bytes received so far. */
  get length(): number {
    return this.#length;
  }

  /**
   * @returns the frame once it is complete
   * @throws GossipError `too-large`, `malformed`
   */
  add(chunk: Buffer): Buffer | undefined {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < HEAD_BYTES) return undefined;
    this.#announced ??= this.#all().readUInt32BE();
    if (this.#announced > this.#maxBytes) throw this.#tooLarge(this.#announced);
    const end = HEAD_BYTES + this.#announced;
    if (this.#length > end) throw new GossipError('malformed', 'unexpected bytes after the frame');
    return this.#length === end ? this.#all().subarray(HEAD_BYTES) : undefined;
  }

  /**
   * Returns the error for an oversized frame. A length prefix that reads as four letters is the start of another protocol, such as HTTP
   * when a join names the port of the API.
   */
  #tooLarge(announced: number): GossipError {
    const start = this.#all().subarray(0, 20).toString('latin1');
    return /^[\x20-\x7e]{4}/.test(start)
      ? new GossipError('malformed', `another protocol than gossip answers: ${JSON.stringify(start.split(/\r?\n/, 1)[0])}`)
      : new GossipError('too-large', `stream announces ${announced} bytes`);
  }

  #all(): Buffer {
    const all = Buffer.concat(this.#chunks);
    this.#chunks.splice(0, Infinity, all);
    return all;
  }
}
