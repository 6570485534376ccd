import { parseArgs } from 'node:util';
import { findConsul, startPair } from '../agents.ts';
import { generateSteps } from './generate/generate-steps.ts';
import { recordedSteps } from './recorded-steps.ts';
import { applyRules, readDifferentialDeviations } from './rules.ts';
import { runDifferential } from './run.ts';

/** `node main.ts [-r] [--seed N] [--steps N]` runs once and prints all differences. */
const { values } = parseArgs({
  options: { recorded: { type: 'boolean', short: 'r' }, seed: { type: 'string', default: '1' }, steps: { type: 'string', default: '600' } },
});
const consul = findConsul();
if (consul !== undefined) {
  const { notAsked, rules } = readDifferentialDeviations();
  const steps = values.recorded === true ? recordedSteps(notAsked) : generateSteps(Number(values.seed), Number(values.steps));
  const pair = await startPair(consul);
  try {
    process.stdout.write(applyRules(await runDifferential(pair, steps), rules).text);
  } finally {
    await pair.stop();
  }
}
