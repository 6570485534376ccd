// Runs the tests of Consul's public Go client in three versions with Lictor as `consul` on PATH, and compares the outcome
// with the lists in go-api/VERSION: every test in passing.txt must pass, and every other test must be in missing.json with a reason.
// Usage: node go-api.ts [--update | --sample] [test-name-regex]
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { LICTOR_COMMAND, sampleOf } from '@lictor/test-kit';
import { createTestCertificates } from './go-api/certificates.ts';
import { CACHE, type Client, compileDebianSources, compileModule, LISTS, listTests } from './go-api/clients.ts';

/** The last client of Consul 1.21, whose API Lictor has. The clients of Consul 1.22 begin with v1.33.0. */
const API_LEVEL_VERSION = 'v1.32.4';
/** A later client, whose requests have more fields. */
const LATER_VERSION = 'v1.34.5';
const TIMEOUT = '20m';
/**
 * The number of parallel tests. Each test starts an agent, waits for exactly 2 s, and starts another one if the first has not answered.
 * With more tests, the agents compete for the cores, all miss that time, and every test has to be repeated alone.
 */
const PARALLEL = Math.min(6, availableParallelism() + 1);

/** The number of tests that `--sample` runs. Each starts an agent. */
const SAMPLED = 50;

type Outcome = 'pass' | 'fail' | 'skip';

const update = process.argv.includes('--update');
const pattern = process.argv.slice(2).find((argument) => !argument.startsWith('--'));

const counts = { passed: 0, failed: 0, skipped: 0 };
for (const [client, names] of chooseTests()) {
  process.stdout.write(`${client.name}: running ${names.length} of ${listTests(client).length} tests\n`);
  report(client, runTests(client, names));
}
process.stdout.write(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`);
process.exitCode = counts.failed === 0 ? 0 : 1;

function chooseTests(): [Client, readonly string[]][] {
  const later = compileModule(LATER_VERSION);
  if (process.argv.includes('--sample')) return [[later, sampleOf(listTests(later, pattern), SAMPLED)]];
  return [compileDebianSources(), compileModule(API_LEVEL_VERSION), later].map((client) => [client, listTests(client, pattern)]);
}

/** The tests read and write files in their source folder, so they run in a writable copy. */
function runTests(client: Client, names: readonly string[]): Map<string, Outcome> {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-go-api-'));
  try {
    cpSync(client.sources, join(folder, 'api'), { recursive: true });
    makeWritable(join(folder, 'api'));
    createTestCertificates(join(folder, 'test'));
    mkdirSync(join(folder, 'bin'));
    symlinkSync(LICTOR_COMMAND, join(folder, 'bin', 'consul'));
    writeFileSync(join(CACHE, client.name, 'last-run.log'), '');
    const outcomes = new Map<string, Outcome>();
    let remaining = names;
    // A panic in one test ends the process. The remaining tests run again without it.
    while (remaining.length > 0) {
      const finished = runOnce(client, folder, remaining);
      if (finished.size === 0) throw new Error(`nothing ran: see ${join(CACHE, client.name, 'last-run.log')}`);
      for (const [name, outcome] of finished) outcomes.set(name, outcome);
      remaining = remaining.filter((name) => !finished.has(name));
    }
    // The client's tests give their agents a few seconds, which is too little on a slow machine that runs several: such a test passes alone.
    const listed = readPassing(client);
    const failed = listed.filter((name) => outcomes.get(name) === 'fail');
    if (failed.length > 0) process.stdout.write(`repeating alone: ${failed.join(' ')}\n`);
    for (const name of failed) outcomes.set(name, runOnce(client, folder, [name]).get(name) ?? 'fail');
    return outcomes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function runOnce(client: Client, folder: string, names: readonly string[]): Map<string, Outcome> {
  const selection = `-test.run=^(${names.join('|')})$`;
  const result = spawnSync(client.binary, ['-test.v', `-test.timeout=${TIMEOUT}`, `-test.parallel=${PARALLEL}`, selection], {
    cwd: join(folder, 'api'),
    env: {
      ...process.env,
      PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH'] ?? ''}`,
      // One test registers a Docker check, which must not reach the machine's engine.
      DOCKER_HOST: `unix://${join(folder, 'docker.sock')}`,
    },
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
  });
  appendFileSync(join(CACHE, client.name, 'last-run.log'), result.stdout + result.stderr);
  return parse(result.stdout + result.stderr);
}

function makeWritable(folder: string): void {
  chmodSync(folder, 0o755);
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    chmodSync(join(entry.parentPath, entry.name), entry.isDirectory() ? 0o755 : 0o644);
  }
}

/** Returns the outcome of each test. After a panic it contains the finished tests and the one that panicked. */
function parse(output: string): Map<string, Outcome> {
  const outcomes = new Map<string, Outcome>();
  for (const match of output.matchAll(/^--- (PASS|FAIL|SKIP): (Test[^\s/]+) /gm)) {
    outcomes.set(match[2] ?? '', (match[1] ?? '').toLowerCase() as Outcome);
  }
  const panicked = /^panic: /m.test(output) ? /\/api\.(Test\w+)/.exec(output.slice(output.search(/^panic: /m)))?.[1] : undefined;
  if (panicked !== undefined) outcomes.set(panicked, 'fail');
  return outcomes;
}

function report(client: Client, all: Map<string, Outcome>): void {
  const listed = readPassing(client);
  const reasons = JSON.parse(readFileSync(join(LISTS, client.name, 'missing.json'), 'utf8')) as Record<string, string>;
  const passing = [...all].filter(([, outcome]) => outcome === 'pass').map(([name]) => name);
  if (update) {
    const merged = [...new Set([...listed, ...passing])].toSorted();
    writeFileSync(join(LISTS, client.name, 'passing.txt'), `${merged.join('\n')}\n`);
  }
  const problems: string[] = [];
  for (const [name, outcome] of all) {
    const isListed = listed.includes(name);
    if (isListed && outcome !== 'pass') problems.push(`${name}: is in passing.txt but ${outcome}ed`);
    if (!isListed && outcome === 'pass' && !update) problems.push(`${name}: passes now: add it to passing.txt (--update)`);
    if (outcome !== 'pass' && !isListed && reasons[name] === undefined)
      problems.push(`${name}: ${outcome}ed and has no reason in missing.json`);
  }
  for (const name of listed) if (reasons[name] !== undefined) problems.push(`${name}: is in passing.txt and in missing.json`);
  const existing = listTests(client);
  for (const name of listed) if (!existing.includes(name)) problems.push(`${name}: is in passing.txt but does not exist`);
  for (const problem of problems) process.stderr.write(`${client.name}: ${problem}\n`);
  counts.passed += passing.length;
  counts.failed += problems.length;
  counts.skipped += Math.max(0, all.size - passing.length - problems.length);
}

function readPassing(client: Client): string[] {
  return readFileSync(join(LISTS, client.name, 'passing.txt'), 'utf8')
    .split('\n')
    .filter(Boolean);
}
