/** Limits the bytes of many holders together. The one with the most is ended, so a holder below an even share never is. */
export class ByteBudget<Holder> {
  readonly #maxBytes: number;
  readonly #end: (holder: Holder) => void;
  readonly #held = new Map<Holder, number>();
  #totalBytes = 0;

  constructor(maxBytes: number, end: (holder: Holder) => void) {
    this.#maxBytes = maxBytes;
    this.#end = end;
  }

  get(holder: Holder): number {
    return this.#held.get(holder) ?? 0;
  }

  /** A holder is forgotten at 0 bytes. */
  set(holder: Holder, bytes: number): void {
    this.#totalBytes += bytes - this.get(holder);
    if (bytes === 0) this.#held.delete(holder);
    else this.#held.set(holder, bytes);
    if (this.#totalBytes <= this.#maxBytes) return;
    const [largest] = this.#held.entries().reduce((most, each) => (each[1] > most[1] ? each : most));
    this.set(largest, 0);
    this.#end(largest);
  }
}
