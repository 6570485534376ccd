import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const QUICK = ['packages/*/src/**/*.test.ts', 'test/**/*.test.ts'];
const LONG = ['packages/*/src/**/*.long.test.ts', 'test/**/*.long.test.ts'];
/** `quick` is `npm test`, `long` is `npm run test:long`; `all` goes with the names of files or folders. */
const suite = process.env['LICTOR_SUITE'] ?? 'all';

/**
 * Small files that compute for long. In a clean clone vitest starts the largest file first, so one of these would run alone at the end.
 * They stay together, so that they share the cores with each other and not with clusters that have timeouts.
 */
const FIRST = ['sim/src/planted/', 'simulation.long', 'new-tokens.long', 'planted-bugs.long', 'crash.long'];

/** These run before any test creates a network interface, because Chromium may abort requests when the machine's addresses change. */
const BROWSER = 'test/ui/';

class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const first = [BROWSER, ...FIRST].flatMap((part) => files.filter(({ moduleId }) => moduleId.includes(part)));
    return [...new Set([...first, ...(await super.sort(files))])];
  }
}

export default defineConfig({
  resolve: { conditions: ['lictor-source'] },
  // Node gets these conditions, too. With `import` among them, `require` would load the ES module of a dual package.
  ssr: { resolve: { conditions: ['lictor-source', 'node'] } },
  test: {
    include: suite === 'long' ? LONG : QUICK,
    exclude: ['**/node_modules/**', '**/dist/**', ...(suite === 'quick' ? LONG : [])],
    pool: 'forks',
    maxWorkers: 2,
    sequence: { sequencer: SlowFirstSequencer },
    // These limits end a test that hangs. They say nothing about speed, so that a slow and busy machine keeps within them.
    testTimeout: suite === 'quick' ? 120_000 : 900_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    restoreMocks: true,
  },
});
