import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ROOT } from './runtime.mjs';

/** The ways in which a file names the command or the built web UI. */
const USES_BUILD = /bin\/lictor'|'bin', 'lictor'|\/dist\/|'dist\/|\/ui\/'|\bui: \{|ui_config/;
const RELATIVE_IMPORT = /from '(\.\.?\/[^']+)'/g;

/** Builds before a run of vitest whose tests need that, and ends each run with the line `N passed, N failed, N skipped`. */
export default class TestReporter {
  #isWatching = false;
  /** The reasons that `requires` of the test kit has given for skipping tests. */
  #skipReasons = new Set();

  onInit({ config }) {
    this.#isWatching = config.watch;
  }

  onTestRunStart(specifications) {
    const seen = new Set();
    const files = specifications.map(({ moduleId }) => moduleId);
    // Only long tests use the compiled packages.
    const script = files.some((file) => file.endsWith('.long.test.ts')) ? 'build.mjs' : 'bundle.mjs';
    if (script === 'bundle.mjs' && !files.some((file) => usesBuild(file, seen))) return;
    const { status } = spawnSync(process.execPath, [join(ROOT, 'scripts', script)], { stdio: 'inherit' });
    if (status !== 0 && !this.#isWatching) process.exit(1);
  }

  onUserConsoleLog({ content }) {
    for (const [line] of content.matchAll(/^skipped: needs .*/gm)) this.#skipReasons.add(line);
  }

  onTestRunEnd(modules, errors, reason) {
    for (const line of this.#skipReasons) process.stdout.write(`${line}\n`);
    this.#skipReasons.clear();
    const counts = { passed: 0, failed: 0, skipped: 0, pending: 0 };
    for (const module of modules) for (const test of module.children.allTests()) counts[test.result().state]++;
    // A file that cannot be loaded, or an error outside the tests, has no failed test of its own.
    const failed = counts.failed || Number(reason !== 'passed' || errors.length > 0);
    process.stdout.write(`\n${counts.passed} passed, ${failed} failed, ${counts.skipped + counts.pending} skipped\n`);
  }
}

/** Whether a test, or one of the helpers that it imports, uses what the build makes. */
function usesBuild(file, seen) {
  if (seen.has(file) || !existsSync(file)) return false;
  seen.add(file);
  const text = readFileSync(file, 'utf8');
  const helpers = [...text.matchAll(RELATIVE_IMPORT)].map(([, path]) => resolve(dirname(file), path)).filter(isHelper);
  return USES_BUILD.test(text) || helpers.some((helper) => usesBuild(helper, seen));
}

function isHelper(file) {
  return /^.test\b|\btesting\b|\bconformance\b|\bbench\b/.test(file.slice(resolve(ROOT).length));
}
