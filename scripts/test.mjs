// `npm test`: install, build, every quick test. `npm run test:long` runs the long ones: simulations, clusters of real processes, real parts.
// Arguments go to vitest, and the names of files or folders choose among all tests: `npm test -- packages/mesh`.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build, environment, fail, install, pinnedNode, ROOT, step } from './lib/runtime.mjs';

const args = process.argv.slice(2);
const isLong = args[0] === '--long';
if (isLong) args.shift();
const suite = isLong ? 'long' : args.some((argument) => !argument.startsWith('-')) ? 'all' : 'quick';

install();
await build();
step(suite === 'all' ? 'testing' : `running the ${suite} tests`);
const report = join(ROOT, 'node_modules', '.cache', 'vitest-report.json');
mkdirSync(join(ROOT, 'node_modules', '.cache'), { recursive: true });
// A run that is broken off must not show the counts of an earlier one.
rmSync(report, { force: true });
const vitest = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs');
const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
const result = spawnSync(pinnedNode(), [vitest, 'run', ...reporters, ...args], {
  cwd: ROOT,
  stdio: 'inherit',
  env: { ...environment(), LICTOR_SUITE: suite },
});
if (result.error) fail(`vitest: ${result.error.message}`);

const { numPassedTests, numFailedTests, numPendingTests, numTodoTests, success, numTotalTests } = JSON.parse(readFileSync(report, 'utf8'));
// A file that fails to load has no failed test of its own; it must count all the same.
const failed = success || numFailedTests > 0 ? numFailedTests : 1;
process.stdout.write(`\n${numPassedTests} passed, ${failed} failed, ${numPendingTests + numTodoTests} skipped\n`);
process.exit(result.status === 0 && failed === 0 && numTotalTests > 0 ? 0 : 1);
