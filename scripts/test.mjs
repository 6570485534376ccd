// `npm test` runs every quick test, `npm run test:long` the long ones, and `npm run test:watch` runs tests again when their sources change.
// Arguments go to vitest, and the names of files or folders choose among all tests: `npm test -- packages/mesh`.
import { join } from 'node:path';
import { environment, install, pinnedNode, ROOT, run, step } from './lib/runtime.mjs';

const args = process.argv.slice(2);
const mode = args[0] === '--long' || args[0] === '--watch' ? args.shift() : undefined;
const suite = mode === '--long' ? 'long' : args.some((argument) => !argument.startsWith('-')) ? 'all' : 'quick';

install();
step(suite === 'all' ? 'testing' : `running the ${suite} tests`);
const vitest = [join(ROOT, 'node_modules', 'vitest', 'vitest.mjs'), mode === '--watch' ? 'watch' : 'run'];
const reporters = ['--reporter=default', `--reporter=${join(ROOT, 'scripts', 'lib', 'test-reporter.mjs')}`];
run(pinnedNode(), [...vitest, ...reporters, ...args], { env: { ...environment(), LICTOR_SUITE: suite } });
