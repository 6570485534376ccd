import { timeTicks, valueTicks } from './chart-axes.ts';
import type { Tone } from './values.tsx';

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
