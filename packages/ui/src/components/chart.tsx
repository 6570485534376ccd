import type { Tone } from './values.tsx';

const MAX_VALUE_STEPS = 4;
const MAX_TIME_TICKS = 4;
const ROUND_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1440];

const CLOCK = new Intl.DateTimeFormat('en', { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const NUMBER = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

interface Props {
  readonly title: string;
  /** There is one value for each step of time, the oldest first. */
  readonly values: readonly number[];
  readonly startMs: number;
  readonly stepMs: number;
  readonly tone?: Tone;
  readonly format?: (value: number) => string;
}

/** Bars over time, with both axes. Positions are percentages, so the chart takes any width while its text keeps its size. */
export function Chart({ title, values, startMs, stepMs, tone = 'plain', format = (value) => NUMBER.format(value) }: Props) {
  const highest = Math.max(0, ...values);
  const ticks = valueTicks(highest);
  const percent = (share: number): string => `${100 * share}%`;
  const x = (steps: number): string => percent(steps / values.length);
  const y = (value: number): string => percent(1 - value / ticks.at(-1)!);
  const summary = `Since ${CLOCK.format(startMs)}: at most ${format(highest)}, and lately ${format(values.at(-1) ?? 0)}`;
  return (
    <figure class={`time-chart ${tone}`}>
      <figcaption>{title}</figcaption>
      <svg role="img" aria-label={`${title}. ${summary}`}>
        {ticks.map((value) => (
          <>
            <line x1="0" x2="100%" y1={y(value)} y2={y(value)} />
            <text class="value" x="-6" y={y(value)}>
              {format(value)}
            </text>
          </>
        ))}
        {values.map((value, at) => (
          <rect x={x(at + 0.1)} y={y(value)} width={x(0.8)} height={percent(value / ticks.at(-1)!)}>
            <title>{`${CLOCK.format(startMs + at * stepMs)}: ${format(value)}`}</title>
          </rect>
        ))}
        {timeTicks(startMs, startMs + values.length * stepMs).map((ms) => (
          <text class="time" x={x((ms - startMs) / stepMs + 0.5)} y="100%" dy="15">
            {CLOCK.format(ms)}
          </text>
        ))}
      </svg>
    </figure>
  );
}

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
