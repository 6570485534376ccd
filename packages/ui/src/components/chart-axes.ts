const MAX_VALUE_STEPS = 4;
const MAX_TIME_TICKS = 4;
const ROUND_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1440];

/** Returns round values from 0 up to at least the highest one. */
export function valueTicks(highest: number): number[] {
  if (!(highest > 0)) return [0, 1];
  const magnitude = 10 ** Math.floor(Math.log10(highest / MAX_VALUE_STEPS));
  const step = magnitude * ([1, 2, 2.5, 5].find((factor) => factor * magnitude * MAX_VALUE_STEPS >= highest) ?? 10);
  return Array.from({ length: Math.ceil(highest / step - 1e-9) + 1 }, (_, at) => Number((at * step).toPrecision(12)));
}

/** Returns round times from the start of a period to before its end. */
export function timeTicks(startMs: number, endMs: number): number[] {
  const stepMs = ROUND_MINUTES.map((minutes) => minutes * 60_000).find((ms) => ms * MAX_TIME_TICKS >= endMs - startMs) ?? endMs - startMs;
  const ticks: number[] = [];
  for (let ms = Math.ceil(startMs / stepMs) * stepMs; ms < endMs; ms += stepMs) ticks.push(ms);
  return ticks;
}
