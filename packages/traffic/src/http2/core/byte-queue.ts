const MAX_SPARE_BYTES = 16 * 1024;

/**
 * Keeps copies of chunks in their order. Small chunks share blocks, so a peer that sends single bytes cannot make each of them cost an
 * object (CVE-2020-12603).
 */
export class ByteQueue {
  length = 0;
  readonly #blocks: Buffer[] = [];
  /** Where the bytes begin in the first block, and where they end in the last. */
  #start = 0;
  #end = 0;

  push(chunk: Buffer): void {
    const last = this.#blocks.at(-1);
    const copied = last === undefined ? 0 : chunk.copy(last, this.#end);
    this.#end += copied;
    if (copied < chunk.length) {
      const block = Buffer.allocUnsafe(Math.max(chunk.length - copied, Math.min(this.length, MAX_SPARE_BYTES)));
      this.#end = chunk.copy(block, 0, copied);
      this.#blocks.push(block);
    }
    this.length += chunk.length;
  }

  /** Returns the first bytes without removing them. They stay valid. The queue must not be empty. */
  peek(): Buffer {
    return this.#bytesOf(0);
  }

  peekAll(): Buffer[] {
    return this.#blocks.map((_, position) => this.#bytesOf(position));
  }

  /** Removes at most as many bytes as `peek` has returned. */
  drop(bytes: number): void {
    this.length -= bytes;
    this.#start += bytes;
    if (this.length > 0 && this.#start < this.#blocks[0]!.length) return;
    this.#blocks.shift();
    this.#start = 0;
  }

  #bytesOf(position: number): Buffer {
    return this.#blocks[position]!.subarray(position === 0 ? this.#start : 0, position === this.#blocks.length - 1 ? this.#end : undefined);
  }
}
