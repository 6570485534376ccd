/** Limits the total bytes of many holders. Above the limit the largest holder is ended, so one that stays below an even share never is. */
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

  /** Sets the bytes of a holder. Setting 0 removes the holder. */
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
