import type { Rate } from '../load/rate.ts';
import { type Row, summarize } from '../row.ts';
import { BASELINE, type Target } from '../targets/target.ts';
import { echoMedian, echoRate, newConnections, type Pair, throughput, withPair } from './sidecar-pair.ts';

const DURATION_MS = 3000;
const TURNS = 12;

interface PairMeasurement extends Omit<Row, 'measure'> {
  /** Set for a measurement that gives one value for each start of the sidecars: how often a comparison starts each build. */
  readonly starts?: number;
  readonly measure: (pair: Pair, durationMs: number) => Promise<number | Rate>;
}

const MEASUREMENTS: readonly PairMeasurement[] = [
  {
    name: 'first echo of two sidecars',
    unit: 'ms',
    better: 'less',
    goal: { atMost: 1500 },
    starts: 8,
    measure: async (pair) => pair.firstEchoMs,
  },
  { name: 'new connections', unit: 'conn/s', better: 'more', goal: { ratio: 3 }, measure: (pair, ms) => newConnections(pair, 8, ms) },
  { name: 'echo p50', unit: 'us', better: 'less', goal: { ratio: 1 }, measure: (pair, ms) => echoMedian(pair.port, ms) },
  { name: 'echoes on 32 connections', unit: 'echo/s', better: 'more', goal: { ratio: 1 }, measure: (pair, ms) => echoRate(pair, 32, ms) },
  { name: 'one stream', unit: 'Gbit/s', better: 'more', goal: { ratio: 0.8 }, measure: (pair, ms) => throughput(pair.port, 1, ms) },
  { name: '8 streams', unit: 'Gbit/s', better: 'more', goal: { ratio: 0.8 }, measure: (pair, ms) => throughput(pair.port, 8, ms) },
  {
    name: 'memory of both sidecars after load',
    unit: 'MiB',
    better: 'less',
    goal: { atMost: 160 },
    starts: 1,
    measure: memoryAfterLoad,
  },
];

/** Measurements of connections through two sidecars on loopback. */
export const proxyRows: readonly Row[] = MEASUREMENTS.flatMap((measurement) => [
  {
    ...measurement,
    name: `proxy: ${measurement.name}`,
    measure: (target) => withPair(target, (pair) => measurement.measure(pair, DURATION_MS)),
  },
  ...(BASELINE === undefined ? [] : [baselineRow(measurement, BASELINE)]),
]);

async function memoryAfterLoad(pair: Pair): Promise<number> {
  await echoRate(pair, 32, 2000);
  await throughput(pair.port, 1, 1000);
  return pair.agent.othersRssMib();
}

/** A row with the value as a percentage of another build's. The goal allows for the few percent by which two runs of one build differ. */
function baselineRow(measurement: PairMeasurement, baseline: Target): Row {
  const { name, better, starts } = measurement;
  return {
    name: `L4 against the baseline: ${name}`,
    unit: '%',
    better,
    goal: better === 'more' ? { atLeast: 95 } : { atMost: 105 },
    only: 'lictor',
    measure: (target) =>
      starts === undefined
        ? withPair(target, (own) => withPair(baseline, (other) => compareRunning(measurement, own, other)))
        : compareInTurns(starts, target, baseline, (build) => withPair(build, (pair) => measurement.measure(pair, DURATION_MS))),
  };
}

async function compareRunning({ measure }: PairMeasurement, own: Pair, other: Pair): Promise<number> {
  for (const pair of [own, other]) await measure(pair, DURATION_MS / 3);
  return compareInTurns(TURNS, own, other, (pair) => measure(pair, DURATION_MS / TURNS));
}

/** Measures both sides in turns (A B, B A, ...), so that changes in the machine's speed affect both alike. */
async function compareInTurns<Side>(
  turns: number,
  own: Side,
  other: Side,
  measure: (side: Side) => Promise<number | Rate>,
): Promise<number> {
  const [ownValues, otherValues]: [(number | Rate)[], (number | Rate)[]] = [[], []];
  const sides = [
    [own, ownValues],
    [other, otherValues],
  ] as const;
  for (let turn = 0; turn < turns; turn++) {
    for (const [side, values] of turn % 2 === 0 ? sides : sides.toReversed()) values.push(await measure(side));
  }
  return (summarize(ownValues).value / summarize(otherValues).value) * 100;
}
