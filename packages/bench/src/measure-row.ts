import type { Sample } from './load/sample.ts';
import { type Figures, type LoadRow, type Row, type RowResult, summarize, type ValueRow } from './row.ts';
import { type Settings, withScope } from './targets/scope.ts';
import { BARE_RELAY, type Target } from './targets/target.ts';

const FIRST_MS = 2000;
const WARM_UP_MS = 1000;
const ROUND_MS = 1200;

/** Measures a row for Lictor, and for its peer when there is one. No program of the row runs any more when this settles. */
export async function measureRow(row: Row, lictor: Target, peer: Target | undefined, settings: Settings): Promise<RowResult> {
  const targets = [lictor, peer, row.hasFloor && BARE_RELAY].filter((target) => target !== undefined);
  const figures = await ('start' in row ? measureLoads(row, targets, settings) : measureValues(row, targets, settings));
  const [own, other] = figures;
  return {
    row,
    lictor: own as Figures,
    floor: row.hasFloor && figures.at(-1),
    ...(peer !== undefined && { peer: { label: peer.label, ...(other as Figures) } }),
  };
}

async function measureValues(row: ValueRow, targets: readonly Target[], settings: Settings): Promise<Figures[]> {
  const samples = await inTurns(targets, row.rounds ?? settings.rounds, async (target) => {
    const measured = await withScope(settings, (scope) => row.measure(target, scope));
    return typeof measured === 'number' ? { value: measured } : measured;
  });
  return samples.map(summarize);
}

function measureLoads(row: LoadRow, targets: readonly Target[], settings: Settings): Promise<Figures[]> {
  const { rounds, time } = settings;
  return withScope(settings, async (scope) => {
    const loads = await Promise.all(targets.map((target) => row.start(target, scope)));
    const firstSeconds: Sample[] = [];
    for (const load of loads) {
      firstSeconds.push(await load(FIRST_MS * time));
      await load((row.warmUpMs ?? WARM_UP_MS) * time);
    }
    const samples = await inTurns(loads, rounds, (load) => load(ROUND_MS * time));
    return samples.map((ofTarget, position) => ({ ...summarize(ofTarget), firstSeconds: firstSeconds[position] }));
  });
}

/** Measures the sides in turns (A B, B A, ...), so that changes in the machine's speed affect all alike. Returns the samples of each. */
export async function inTurns<Side>(sides: readonly Side[], turns: number, measure: (side: Side) => Promise<Sample>): Promise<Sample[][]> {
  const entries = sides.map((side) => ({ side, samples: [] as Sample[] }));
  for (let turn = 0; turn < turns; turn++) {
    for (const { side, samples } of turn % 2 === 0 ? entries : entries.toReversed()) samples.push(await measure(side));
  }
  return entries.map(({ samples }) => samples);
}
