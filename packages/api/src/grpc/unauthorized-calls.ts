import type { Readable } from 'node:stream';

export interface UnauthorizedLimits {
  readonly maxCalls: number;
  readonly maxBytes: number;
}

/**
 * Limits the number of unauthorised calls and the bytes that they have sent. The oldest call is reset to make room. A proxy's call is
 * unauthorised only while its token is checked, so refusing new calls instead would let idle callers lock proxies out.
 */
export class UnauthorizedCalls {
  readonly #limits: UnauthorizedLimits;
  /** The bytes of each call, in the order of their arrival. */
  readonly #calls = new Map<Readable, number>();
  #totalBytes = 0;

  constructor(limits: UnauthorizedLimits) {
    this.#limits = limits;
  }

  /** Counts a paused stream until it closes or is deleted. */
  add(stream: Readable, headerBytes: number): void {
    this.#calls.set(stream, 0);
    stream.on('data', ({ length }: Buffer) => this.#charge(stream, length));
    stream.once('close', () => this.delete(stream));
    this.#charge(stream, headerBytes);
  }

  /** @returns whether the stream was counted */
  delete(stream: Readable): boolean {
    this.#totalBytes -= this.#calls.get(stream) ?? 0;
    return this.#calls.delete(stream);
  }

  #charge(stream: Readable, bytes: number): void {
    const before = this.#calls.get(stream);
    if (before === undefined) return;
    this.#calls.set(stream, before + bytes);
    this.#totalBytes += bytes;
    for (const oldest of this.#calls.keys()) {
      if (this.#calls.size <= this.#limits.maxCalls && this.#totalBytes <= this.#limits.maxBytes) return;
      this.delete(oldest);
      oldest.destroy();
    }
  }
}
