// Runs the tests of Consul's public Go client (module and version below) with Lictor as `consul` on PATH, and compares the outcome
// with the lists in go-api/: every test in passing.txt must pass, and every other test must be in missing.json with a reason.
// Usage: node go-api.ts [--update | --sample] [test-name-regex]
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { LICTOR_COMMAND, sampleOf } from '@lictor/test-kit';

const MODULE = 'github.com/hashicorp/consul/api';
const VERSION = 'v1.34.5';
const ROOT = resolve(import.meta.dirname, '../../..');
const LISTS = join(import.meta.dirname, '..', 'go-api');
const CACHE = join(ROOT, 'node_modules', '.cache', 'go-api');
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

const testBinary = compile();
const existing = listTests(testBinary);
const outcomes = runTests(testBinary, process.argv.includes('--sample') ? sampleOf(existing, SAMPLED) : existing);
process.exitCode = report(outcomes) ? 0 : 1;

/** Compiles the client's tests once per version into the cache folder. */
function compile(): string {
  const binary = join(CACHE, VERSION, 'api.test');
  if (existsSync(binary)) return binary;
  mkdirSync(join(CACHE, VERSION), { recursive: true });
  const scratch = join(CACHE, VERSION);
  if (!existsSync(join(scratch, 'go.mod'))) go(scratch, ['mod', 'init', 'lictor-conformance']);
  go(scratch, ['get', '-t', `${MODULE}@${VERSION}`]);
  go(scratch, ['test', '-c', '-o', binary, MODULE]);
  return binary;
}

function go(cwd: string, args: readonly string[]): string {
  const result = spawnSync('go', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  if (result.status !== 0) throw new Error(`go ${args.join(' ')} ended with status ${result.status}`);
  return result.stdout.trim();
}

/** The tests read and write files in their source folder, so they run in a writable copy. */
function runTests(binary: string, names: readonly string[]): Map<string, Outcome> {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-go-api-'));
  try {
    const sources = go(join(CACHE, VERSION), ['list', '-m', '-f', '{{.Dir}}', MODULE]);
    cpSync(sources, join(folder, 'api'), { recursive: true });
    makeWritable(join(folder, 'api'));
    createTestCertificates(join(folder, 'test'));
    mkdirSync(join(folder, 'bin'));
    symlinkSync(LICTOR_COMMAND, join(folder, 'bin', 'consul'));
    writeFileSync(join(CACHE, 'last-run.log'), '');
    const outcomes = new Map<string, Outcome>();
    let remaining = names;
    // A panic in one test ends the process. The remaining tests run again without it.
    while (remaining.length > 0) {
      const finished = runOnce(binary, folder, remaining);
      if (finished.size === 0) throw new Error(`nothing ran: see ${join(CACHE, 'last-run.log')}`);
      for (const [name, outcome] of finished) outcomes.set(name, outcome);
      remaining = remaining.filter((name) => !finished.has(name));
    }
    // The client's tests give their agents a few seconds, which is too little on a slow machine that runs several: such a test passes alone.
    const listed = readLines('passing.txt');
    const failed = listed.filter((name) => outcomes.get(name) === 'fail');
    if (failed.length > 0) process.stdout.write(`repeating alone: ${failed.join(' ')}\n`);
    for (const name of failed) outcomes.set(name, runOnce(binary, folder, [name]).get(name) ?? 'fail');
    return outcomes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function listTests(binary: string): string[] {
  const result = spawnSync(binary, ['-test.list', pattern ?? '.*'], { encoding: 'utf8' });
  return result.stdout.split('\n').filter((name) => name.startsWith('Test'));
}

function runOnce(binary: string, folder: string, names: readonly string[]): Map<string, Outcome> {
  const selection = `-test.run=^(${names.join('|')})$`;
  const result = spawnSync(binary, ['-test.v', `-test.timeout=${TIMEOUT}`, `-test.parallel=${PARALLEL}`, selection], {
    cwd: join(folder, 'api'),
    env: { ...process.env, PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH'] ?? ''}` },
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
  });
  appendFileSync(join(CACHE, 'last-run.log'), result.stdout + result.stderr);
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

function report(all: Map<string, Outcome>): boolean {
  const listed = readLines('passing.txt');
  const reasons = JSON.parse(readFileSync(join(LISTS, 'missing.json'), 'utf8')) as Record<string, string>;
  const passing = [...all].filter(([, outcome]) => outcome === 'pass').map(([name]) => name);
  if (update) {
    const merged = [...new Set([...listed, ...passing])].toSorted();
    writeFileSync(join(LISTS, 'passing.txt'), `${merged.join('\n')}\n`);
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
  if (pattern === undefined)
    for (const name of listed) if (!existing.includes(name)) problems.push(`${name}: is in passing.txt but does not exist`);
  for (const problem of problems) process.stderr.write(`${problem}\n`);
  const skipped = [...all.values()].length - passing.length - problems.length;
  process.stdout.write(`${passing.length} passed, ${problems.length} failed, ${Math.max(0, skipped)} skipped\n`);
  return problems.length === 0;
}

function readLines(file: string): string[] {
  return readFileSync(join(LISTS, file), 'utf8').split('\n').filter(Boolean);
}

/**
 * Two of the client's tests read certificates from Consul's repository that are not part of the module.
 * This function creates certificates under the same names for each run, so that none can expire.
 */
function createTestCertificates(folder: string): void {
  for (const name of ['client_certs', 'hostname', 'ca_path']) mkdirSync(join(folder, name), { recursive: true });
  const root = join(folder, 'client_certs', 'rootca');
  createAuthority(root);
  issue(join(folder, 'client_certs', 'server'), 'consul.test', root);
  issue(join(folder, 'client_certs', 'client'), 'client.consul.test', root);
  const authority = join(folder, 'hostname', 'CertAuth');
  createAuthority(authority);
  issue(join(folder, 'hostname', 'Alice'), 'Alice', authority);
  // The test reads every file in this folder as a certificate, so the keys are written to another one.
  for (const name of ['first', 'second']) createAuthority(join(folder, 'ca_path', name), join(folder, `${name}.key`));
}

function createAuthority(base: string, keyFile = `${base}.key`): void {
  const extensions = ['-addext', 'basicConstraints=critical,CA:TRUE', '-addext', 'keyUsage=critical,keyCertSign,cRLSign'];
  request(keyFile, ['-out', `${base}.crt`, '-subj', '/CN=Lictor conformance CA', ...extensions]);
}

function issue(base: string, host: string, authority: string): void {
  const usage = ['-addext', 'basicConstraints=critical,CA:FALSE', '-addext', 'extendedKeyUsage=serverAuth,clientAuth'];
  const signer = ['-CA', `${authority}.crt`, '-CAkey', `${authority}.key`];
  request(`${base}.key`, ['-out', `${base}.crt`, '-subj', `/CN=${host}`, '-addext', `subjectAltName=DNS:${host}`, ...usage, ...signer]);
}

function request(keyFile: string, args: readonly string[]): void {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-noenc', '-keyout', keyFile];
  const result = spawnSync('openssl', ['req', '-x509', '-days', '2', ...key, ...args], { encoding: 'utf8' });
  if (result.status !== 0) throw new Error(`openssl: ${result.stderr || String(result.error)}`);
}
