import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { FIRST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';

const SCRIPT = join(import.meta.dirname, '../scripts/sim.ts');
/** Only two of the first 30 seeds have restores in their plans, which is too few to be sure of one. */
const SEEDS = volume(40, 500, 'LICTOR_SIM_SEEDS');
const run = promisify(execFile);

/** Runs the simulation in separate processes, to use both cores and Node's own module loader. */
async function simulate(...args: readonly string[]): Promise<string> {
  const options = { maxBuffer: 64 * 1024 * 1024 };
  return run(process.execPath, ['--conditions=lictor-source', SCRIPT, ...args], options).then(
    ({ stdout }) => stdout,
    (thrown: unknown) => (thrown instanceof Error && 'stdout' in thrown ? String(thrown.stdout) : String(thrown)),
  );
}

describe('whole servers under random faults', () => {
  it(`keep every promise to clients and each other, and converge after the faults, for ${SEEDS} seeds`, async () => {
    const output = await simulate('--from', String(FIRST_SEED), '--seeds', String(SEEDS));
    const summary = /^(\d+) seeds, (\d+) failed; .*?: (\{.*\})$/m.exec(output);
    expect(output.split('\n').slice(0, 80).join('\n')).not.toMatch(/^seed \d+:/m);
    expect(summary?.slice(1, 3)).toEqual([String(SEEDS), '0']);
    // The faults must really occur, and the servers must make progress despite them.
    const totals = JSON.parse(summary?.[3] ?? '{}') as Readonly<Record<string, number>>;
    const perSeed = Object.fromEntries(Object.entries(totals).map(([name, total]) => [name, total / SEEDS]));
    expect(perSeed['acknowledgedWrites']).toBeGreaterThan(30);
    expect(perSeed['reads']).toBeGreaterThan(30);
    expect(perSeed['blockingReads']).toBeGreaterThan(10);
    expect(perSeed['locks']).toBeGreaterThan(5);
    for (const name of ['revokedTokens', 'leaves', 'registrations']) expect(totals[name], name).toBeGreaterThan(SEEDS / 10);
    expect(perSeed['elections']).toBeGreaterThan(1);
    expect(perSeed['crashes']).toBeGreaterThan(2);
    expect(totals['membershipChanges']).toBeGreaterThan(SEEDS / 10);
    expect(totals['restores']).toBeGreaterThan(SEEDS / 100);
  });
});

describe('a seed', () => {
  it('leads to the same events in the same order in every process', async () => {
    const [first, second, other] = await Promise.all(['11', '11', '12'].map((seed) => simulate('--from', seed, '--seeds', '1', '--print')));
    expect(first).toMatch(/^trace [0-9a-f]{8}$/m);
    expect(traceOf(first)).toBe(traceOf(second));
    expect(traceOf(first)).not.toBe(traceOf(other));
  });
});

function traceOf(output: string | undefined): string {
  return /^trace ([0-9a-f]{8})$/m.exec(output ?? '')?.[1] ?? 'none';
}
