import { appendFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { TEST_SEED } from '@lictor/test-kit';
import fc from 'fast-check';
import { expect } from 'vitest';

/**
 * Replaces fast-check in all tests (see vitest.config.ts in the root). Properties get the seed of the run, and a failure names the command that
 * repeats it. `npm run fuzz` also gives them COUNT times their number of examples and a time limit.
 */
export * from 'fast-check';

/** fast-check's default number of examples. */
const USUAL_RUNS = 100;
const ROOT = resolve(import.meta.dirname, '../../..');
const COUNT = Number(process.env['LICTOR_FUZZ_COUNT'] ?? 1);
const PATH = process.env['LICTOR_FUZZ_PATH'];
const SECONDS = process.env['LICTOR_FUZZ_SECONDS'];
const REPORT = process.env['LICTOR_FUZZ_REPORT'];

fc.configureGlobal({ seed: TEST_SEED });

function assert<Ts>(property: fc.IAsyncProperty<Ts>, parameters?: fc.Parameters<Ts>): Promise<void>;
function assert<Ts>(property: fc.IProperty<Ts>, parameters?: fc.Parameters<Ts>): void;
function assert<Ts>(property: fc.IRawProperty<Ts>, parameters: fc.Parameters<Ts> = {}): Promise<void> | void {
  const { testPath = '', currentTestName = '' } = expect.getState();
  const startedMs = performance.now();
  const found = fc.check(SECONDS === undefined ? property : endingAt(startedMs + Number(SECONDS) * 1000, property), {
    ...parameters,
    numRuns: (parameters.numRuns ?? USUAL_RUNS) * COUNT,
    ...(PATH === undefined ? {} : { path: PATH }),
    ...(SECONDS === undefined ? {} : { seed: TEST_SEED, markInterruptAsFailure: false }),
  });
  const judge = (details: fc.RunDetails<Ts>): void => {
    const file = relative(ROOT, testPath);
    report({ file, test: currentTestName, runs: details.numRuns, ms: performance.now() - startedMs, isCut: details.interrupted });
    if (!details.failed) return;
    const name = currentTestName.replaceAll("'", "'\\''");
    const replay = `npm run fuzz -- --seed ${details.seed} --path ${details.counterexamplePath ?? ''} --only ${file} --test '${name}'`;
    throw new Error(`${fc.defaultReportMessage(details) ?? 'failed'}\n\nReplay: ${replay}`, { cause: details.errorInstance });
  };
  return found instanceof Promise ? found.then(judge) : judge(found);
}

/** Stops between two examples. fast-check's own time limit abandons a running example, which then changes the state of the next test. */
function endingAt<Ts>(deadlineMs: number, property: fc.IRawProperty<Ts>): fc.IRawProperty<Ts> {
  return {
    isAsync: () => property.isAsync(),
    generate: (random, runId) => property.generate(random, runId),
    shrink: (value) => property.shrink(value),
    runBeforeEach: () => property.runBeforeEach(),
    runAfterEach: () => property.runAfterEach(),
    run: (value) => (performance.now() < deadlineMs ? property.run(value) : new fc.PreconditionFailure(true)),
  };
}

function report(row: object): void {
  if (REPORT !== undefined) appendFileSync(REPORT, `${JSON.stringify(row)}\n`);
}

export default { ...fc, assert };
