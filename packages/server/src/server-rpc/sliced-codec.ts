import type { Clock } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { PartialValueBudget } from './assembler.ts';
import { Body } from './body.ts';
import { decodeSteps } from './decode-steps.ts';
import { encodeSteps } from './encode-steps.ts';

/** Encodes and decodes long values in time slices, so that they do not block the event loop. */
export class SlicedCodec {
  readonly #budget: PartialValueBudget;
  readonly #queue: SliceQueue;

  /** Values that are being decoded count towards `budget`, like those that have arrived in part. */
  constructor(budget: PartialValueBudget, clock: Clock) {
    this.#budget = budget;
    this.#queue = new SliceQueue(clock);
  }

  /** @throws LictorError `too-large`, or the signal's reason */
  async encode(value: unknown, maxBytes: number, signal: AbortSignal): Promise<Body> {
    return new Body(await this.#queue.run(encodeSteps(value, maxBytes), signal));
  }

  /** @throws LictorError `invalid-argument`, or the signal's reason */
  async decode(bytes: Uint8Array, signal?: AbortSignal): Promise<unknown> {
    const isCounted = this.#budget.take(bytes.length);
    try {
      return await this.#queue.run(decodeSteps(bytes), signal);
    } finally {
      if (isCounted) this.#budget.give(bytes.length);
    }
  }
}
