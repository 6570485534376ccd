import { type LoadOptions, loadHttp } from './http-load.ts';

/** The number of parts into which `compareRates` divides each load. */
const TURNS = 32;

/** A rate, and what one request costs the measured program. */
export interface Rate {
  readonly perSecond: number;
  /** The processor time of one request, summed over all processes of the program and including kernel time. */
  readonly processorUs: number;
}

export interface RateOptions extends LoadOptions {
  readonly warmUpMs: number;
  /** The load generator. Default: `loadHttp`. */
  readonly send?: typeof loadHttp;
  /** Returns the processor time that the measured program has used so far. */
  readonly processorMs: () => number;
}

/** Measures a server's request rate after a warm-up. @throws Error when a request fails */
export async function measureRate({ warmUpMs, processorMs, send = loadHttp, ...load }: RateOptions): Promise<Rate> {
  await send({ ...load, durationMs: warmUpMs });
  const beforeMs = processorMs();
  const { requestsPerSecond, completed, errors } = await send(load);
  if (errors > 0) throw new Error(`${errors} requests failed`);
  return { perSecond: requestsPerSecond, processorUs: ((processorMs() - beforeMs) / completed) * 1000 };
}

/**
 * Measures two loads in short turns (A B, B A, ...), so that changes in the machine's speed affect both alike.
 * @throws Error when a request fails
 */
export async function compareRates(first: RateOptions, second: RateOptions): Promise<[Rate, Rate]> {
  const sumsOf = (load: RateOptions) => ({ load, send: load.send ?? loadHttp, perSecond: 0, completed: 0, processorMs: 0 });
  const sides = [sumsOf(first), sumsOf(second)] as const;
  for (const { load, send } of sides) await send({ ...load, durationMs: load.warmUpMs, latenciesMs: undefined });
  for (let turn = 0; turn < TURNS; turn++) {
    for (const side of turn % 2 === 0 ? sides : sides.toReversed()) {
      const beforeMs = side.load.processorMs();
      const { requestsPerSecond, completed, errors } = await side.send({ ...side.load, durationMs: side.load.durationMs / TURNS });
      if (errors > 0) throw new Error(`${errors} requests failed`);
      side.processorMs += side.load.processorMs() - beforeMs;
      side.perSecond += requestsPerSecond / TURNS;
      side.completed += completed;
    }
  }
  const rateOf = ({ perSecond, processorMs, completed }: (typeof sides)[0]): Rate => ({
    perSecond,
    processorUs: (processorMs / completed) * 1000,
  });
  return [rateOf(sides[0]), rateOf(sides[1])];
}
