import { IS_DEEP, sampleOf } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AgentPair, findConsul, startPair } from '../agents.ts';
import { generateSteps } from './generate/generate-steps.ts';
import { recordedSteps } from './recorded-steps.ts';
import { applyRules, readDifferentialDeviations } from './rules.ts';
import { runDifferential, type StepResult } from './run.ts';

/** Each listed deviation occurs with one of these. */
const DEFAULT_SEEDS = [1, 2, 3];
const STEPS_A_ROUND = 1500;
const consul = findConsul();
/** LICTOR_SEED and LICTOR_ROUNDS search with other seeds. Rules may then be unused. */
const isSearch = process.env['LICTOR_SEED'] !== undefined || process.env['LICTOR_ROUNDS'] !== undefined;

describe.skipIf(consul === undefined)('Lictor and Consul 1.8.7', () => {
  const { notAsked, rules } = readDifferentialDeviations();
  const all: StepResult[] = [];

  it('give the same answers to the recorded requests, except for the listed deviations', async () => {
    const results = await onFreshPair((pair) => runDifferential(pair, recordedSteps(notAsked)));
    all.push(...results);
    expect(applyRules(results, rules).text).toMatch(/^\d+ requests, 0 answered/);
  });

  it.each(seeds())('answer the same to random requests (seed %i)', async (seed) => {
    process.stderr.write(`differential: seed ${seed}\n`);
    const results = await onFreshPair((pair) => runDifferential(pair, generateSteps(seed, STEPS_A_ROUND)));
    all.push(...results);
    expect(applyRules(results, rules).text).toMatch(/^\d+ requests, 0 answered/);
  });

  it.skipIf(isSearch || !IS_DEEP)('have no listed deviation that does not occur', () => {
    expect(applyRules(all, rules).unused).toEqual([]);
  });

  let pairs: AgentPair[];
  beforeAll(() => {
    pairs = [];
  });
  afterAll(async () => {
    await Promise.all(pairs.map((pair) => pair.stop()));
  });

  async function onFreshPair<T>(use: (pair: AgentPair) => Promise<T>): Promise<T> {
    const pair = await startPair(consul ?? '');
    pairs.push(pair);
    const result = await use(pair);
    await pair.stop();
    return result;
  }
});

function seeds(): number[] {
  if (!isSearch) return [...sampleOf(DEFAULT_SEEDS, 1)];
  const first = Number(process.env['LICTOR_SEED'] ?? 1);
  return Array.from({ length: Number(process.env['LICTOR_ROUNDS'] ?? 1) }, (_, position) => first + position);
}
