import { EventHeap, type Timed } from './event-heap.ts';

interface Event extends Timed {
  readonly act: () => unknown;
}

/** More events than this at one moment mean an endless loop. */
const MAX_AT_ONCE = 200_000;

/** A clock that jumps from event to event. Events of the same moment run in the order in which they were scheduled. */
export class VirtualTime {
  readonly #events = new EventHeap<Event>();
  #order = 0;
  #nowMs = 0;
  #atOnce = 0;

  get nowMs(): number {
    return this.#nowMs;
  }

  advance(durationMs: number): void {
    const endMs = this.#nowMs + durationMs;
    for (let next = this.#events.first; next !== undefined && next.atMs <= endMs; next = this.#events.first) {
      this.#events.pop();
      this.#atOnce = next.atMs === this.#nowMs ? this.#atOnce + 1 : 0;
      if (this.#atOnce > MAX_AT_ONCE) throw new Error(`time stands still at ${Math.round(this.#nowMs)} ms`);
      this.#nowMs = next.atMs;
      next.act();
    }
    this.#nowMs = endMs;
  }

  at(delayMs: number, act: () => unknown): void {
    this.#events.push({ atMs: this.#nowMs + delayMs, order: this.#order++, act });
  }

  every(delayMs: () => number, act: () => unknown): void {
    this.at(delayMs(), () => {
      act();
      this.every(delayMs, act);
    });
  }
}
