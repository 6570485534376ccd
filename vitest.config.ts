import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { TEST_SEED } from './packages/test-kit/src/volume.ts';

const QUICK = ['packages/*/src/**/*.test.ts', 'test/**/*.test.ts'];
const LONG = ['packages/*/src/**/*.long.test.ts', 'test/**/*.long.test.ts'];
/** These clusters would starve other test files, so `.ci/run` and `.ci/deep` name their folders after the other tests. */
const NODES = 'test/kubernetes/{nodes,conformance,upgrade}/**';
/** `quick` is `npm test`, `long` is `npm run test:long`; `all` goes with the names of files or folders. */
const suite = process.env['LICTOR_SUITE'] ?? 'all';

/**
 * The files that start first, in this order. In a clean clone vitest starts the largest file first, so a small one that takes long would run
 * alone at the end. The browser's tests lead, and those that create network interfaces come last, because Chromium may abort requests when
 * the machine's addresses change.
 */
const FIRST = [
  'test/ui/walk.long',
  'test/ui/',
  'docs/install.long',
  'test/release/',
  'rolling-upgrade.long',
  'connect/rotation.long',
  'differential.long',
  'replay-cli.long',
  'acl/matrix.long',
  'simulation.long',
  'planted-bugs.long',
  'docs/readmes.long',
  'run-soak.long',
  'test/bad-days/',
  'docs/pages.long',
  'test/estates/',
  'test/compose/',
];

/** A test with one of these calls changes its process, and so do the simulator's tests, which replace the turns of the event loop. */
const CHANGES_PROCESS = /\bvi\.(?:mock|doMock|resetModules|useFakeTimers|stubGlobal|stubEnv)\b|\bprocess\.chdir\b|\bprocess\.env\S* = /;
/** This call walks the whole heap, which takes up to 20 s after hundreds of other files. */
const WALKS_HEAP = /\bqueryObjects\(/;

/** The quick tests of packages that can run one after the other in one process. Loading the sources anew would take longer than most of them. */
const SHARING = globSync('packages/*/src/**/*.test.ts', { cwd: import.meta.dirname })
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => !/\.long\.test\.ts$|^packages\/sim\//.test(path))
  .filter((path) => {
    const source = readFileSync(join(import.meta.dirname, path), 'utf8');
    return !CHANGES_PROCESS.test(source) && !WALKS_HEAP.test(source);
  });
const NEVER = ['**/node_modules/**', '**/dist/**'];

const FAST_CHECK = join(import.meta.dirname, 'test/fuzz/support/fast-check.ts');

class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const first = FIRST.flatMap((part) => files.filter(({ moduleId }) => moduleId.includes(part)));
    return [...new Set([...first, ...(await super.sort(files))])];
  }
}

export default defineConfig({
  plugins: [
    {
      name: 'seeded-fast-check',
      enforce: 'pre',
      resolveId: (source, importer) =>
        source === 'fast-check' && importer !== undefined && importer !== FAST_CHECK ? FAST_CHECK : undefined,
    },
  ],
  resolve: { conditions: ['lictor-source'] },
  // Node gets these conditions, too. With `import` among them, `require` would load the ES module of a dual package.
  ssr: { resolve: { conditions: ['lictor-source', 'node'] } },
  test: {
    projects: [
      { extends: true, test: { name: 'shared', include: suite === 'long' ? [] : SHARING, isolate: false } },
      {
        extends: true,
        test: {
          name: 'isolated',
          include: suite === 'long' ? LONG : QUICK,
          exclude: [...NEVER, ...SHARING, ...(suite === 'quick' ? LONG : []), ...(suite === 'long' ? [NODES] : [])],
        },
      },
    ],
    pool: 'forks',
    // Tests wait for elections, checks and other processes, the long ones for half of their time.
    maxWorkers: suite === 'long' ? 4 : 3,
    sequence: { sequencer: SlowFirstSequencer },
    // These limits end a test that hangs. They say nothing about speed, so that a slow and busy machine keeps within them.
    testTimeout: suite === 'quick' ? 120_000 : 900_000,
    hookTimeout: 120_000,
    // Long tests mostly poll processes or start commands, which costs more than the pause between two looks.
    expect: { poll: { timeout: 60_000, ...(suite === 'long' && { interval: 150 }) } },
    restoreMocks: true,
    env: {
      LICTOR_TEST_SEED: String(TEST_SEED),
      // A test that lacks a region or credentials of its own must not get those of the machine on which it runs.
      AWS_EC2_METADATA_DISABLED: 'true',
    },
  },
});
