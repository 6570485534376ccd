// Shows that Lictor works where only npm and this machine's own Node are. The packed packages are installed into an empty folder and run
// the main job. Each package is imported, and type-checked as a strict project would. Programs that were written for each release still
// compile and run. With LICTOR_DEEP=1 the repository's git URL (its last commit) is installed too, which builds the project a second time.
import { spawn } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { install, pinnedNode, pnpm, ROOT, step } from './lib/runtime.mjs';

// The command is the largest package. Its bundle has its dependencies, among them 1.3 MiB of the AWS SDK and 2.2 MiB of Kubernetes' client,
// the age library, and the web UI with 1 MiB.
const MAX_PACKAGE_MIB = 25;
const TEST_FILE = /\.test\.|(^|\/)(testdata|fixtures|__snapshots__)\//;
const DATABASE_CLIENTS = ['pg', '@types/pg', 'ioredis', 'mysql2'];
const TYPESCRIPT = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
const BUNDLER = ['--module', 'esnext', '--moduleResolution', 'bundler'];

const counts = { passed: 0, failed: 0 };
const running = new Set();
const folder = mkdtempSync(join(tmpdir(), 'lictor-packages-'));
process.on('exit', () => {
  for (const child of running) child.kill();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

install();
step('packing');
const names = readdirSync(join(ROOT, 'packages'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)
  .filter((name) => manifestOf(join(ROOT, 'packages', name)).private !== true);
pnpm(['--reporter=silent', '-r', ...names.map((name) => `--filter=@lictor/${name}`), 'pack', '--pack-destination', folder]);
const tarballs = readdirSync(folder).map((name) => join(folder, name));

step('installing the packages');
const cloning = process.env.LICTOR_DEEP === '1' && npmInstall('cloned', [`git+${pathToFileURL(ROOT).href.replace(/\/$/, '')}`]);
const packed = await npmInstall('packed', tarballs);
await runMainJob(packed);
for (const name of names) checkContents(name);
await checkContainersWithoutTestcontainers();
symlinkSync(join(ROOT, 'packages', 'testing', 'node_modules', 'testcontainers'), join(packed, 'node_modules', 'testcontainers'));
await checkNodeGuide();
await checkSdkOnOwnNode();
const libraries = names.filter((name) => entriesOf(join(ROOT, 'packages', name)).length > 0);
for (const name of libraries) await checkEntryPoints(name);
await checkTypes('all packages, for a bundler', libraries.map(consumerOf), BUNDLER);
for (const release of ['first-release', 'second-release', 'third-release', 'fourth-release']) await checkProgramsFor(release);
await checkExpress();
await checkWebUi();
if (cloning) await runMainJob(await cloning);

process.stdout.write(`${counts.passed} passed, ${counts.failed} failed\n`);
process.exit(counts.failed === 0 ? 0 : 1);

/** @returns the folder of the project */
async function npmInstall(name, specifiers) {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name, private: true, type: 'module' }));
  const { code, output } = await run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', ...specifiers], project);
  report(`${name}: npm install`, code === 0, output);
  if (code !== 0) process.exit(1);
  return project;
}

/** An agent, two services, their sidecars: hello, deny, allow. */
async function runMainJob(project) {
  const environment = {
    LICTOR_DEMO_COMMAND: join(project, 'node_modules', '.bin', 'lictor'),
    LICTOR_DEMO_FOLDER: join(project, 'demo'),
  };
  const { code, output } = await run(process.execPath, [join(ROOT, 'scripts', 'demo.mjs'), '--once'], project, environment);
  report(`${project.slice(folder.length + 1)}: the main job, started under Node ${process.version}`, code === 0, output);
}

function checkContents(name) {
  const source = join(packed, 'node_modules', '@lictor', name);
  const files = readdirSync(source, { recursive: true }).filter((file) => !file.startsWith('node_modules'));
  const needed = reachableFrom(entriesOf(source).map((entry) => join(source, entry.default)));
  const isUnneededHelper = (file) => /\/testing\/.*\.js$/.test(file) && !needed.has(withoutExtension(join(source, file)));
  const unwanted = files.filter((file) => TEST_FILE.test(file) || isUnneededHelper(file));
  report(`@lictor/${name}: holds no tests, and testing helpers only where they are exported`, unwanted.length === 0, unwanted.join('\n'));
  const missing = ['LICENSE', 'README.md', ...Object.values(manifestOf(source).bin ?? {})].filter(
    (file) => !existsSync(join(source, file)),
  );
  report(`@lictor/${name}: has a licence, a README and its commands`, missing.length === 0, missing.join('\n'));
  const sizeMiB = files.reduce((sum, file) => sum + statSync(join(source, file)).size, 0) / 2 ** 20;
  report(`@lictor/${name}: ${sizeMiB.toFixed(1)} MiB, of at most ${MAX_PACKAGE_MIB}`, sizeMiB <= MAX_PACKAGE_MIB);
}

/** The modules that the entry points of a package load, at once or later, or take types from. */
function reachableFrom(entries) {
  const reached = new Set(entries.map(withoutExtension));
  for (const module of reached) {
    const code = readFileSync(`${module}.js`, 'utf8') + readFileSync(`${module}.d.ts`, 'utf8');
    const paths = code.matchAll(/(?:from\s*|import\s*\(?\s*)['"](\.[^'"]+)['"]/g);
    for (const [, path] of paths) reached.add(withoutExtension(join(dirname(module), path)));
  }
  return reached;
}

function withoutExtension(file) {
  return file.replace(/(\.js|(\.d)?\.ts)$/, '');
}

async function checkContainersWithoutTestcontainers() {
  const { output } = await run(pinnedNode(), ['--input-type=module', '--eval', "import '@lictor/testing/containers'"], packed);
  const isExplained = output.includes('needs the package testcontainers: npm install --save-dev testcontainers');
  report('@lictor/testing/containers: says that testcontainers is missing', isExplained, output);
}

/** The examples of docs/node.md compile as ESM and as CommonJS. The first one does so before the optional peers are there. */
async function checkNodeGuide() {
  const examples = readFileSync(join(ROOT, 'docs', 'node.md'), 'utf8').matchAll(/^```ts\n((?:import [^\n]*\n)+)(.*?)^```$/gms);
  const [plain, ...withPeers] = [...examples].map(([, imports, body], position) =>
    ['mts', 'cts'].map((extension) => {
      const file = join(packed, `node-guide-${position}.${extension}`);
      writeFileSync(file, `${imports}export async function main() {${body}}\n`);
      return file;
    }),
  );
  // The agent brings fastify along and Kubernetes' client undici, which a project with only the SDK does not have.
  const peers = ['fastify', 'undici'].map((name) => join(packed, 'node_modules', name));
  for (const peer of peers) renameSync(peer, `${peer}.hidden`);
  await checkTypes('@lictor/sdk/connect in ESM and CommonJS', plain, ['--module', 'nodenext']);
  const { code, output } = await run(pinnedNode(), ['--input-type=commonjs', '--eval', "require('@lictor/sdk/connect')"], packed);
  report('@lictor/sdk/connect: can be required', code === 0, output);
  for (const peer of peers) renameSync(`${peer}.hidden`, peer);
  mkdirSync(join(packed, 'node_modules', '@types'), { recursive: true });
  for (const client of DATABASE_CLIENTS) symlinkSync(join(ROOT, 'node_modules', client), join(packed, 'node_modules', client));
  await checkTypes('@lictor/sdk/connect with its peers in ESM and CommonJS', withPeers.flat(), ['--module', 'nodenext']);
}

/** An old Node could fail on newer syntax or a missing export before the SDK gets to check its version. */
async function checkSdkOnOwnNode() {
  const { code, output } = await run(process.execPath, ['--input-type=module', '--eval', "import '@lictor/sdk/connect'"], packed);
  const isExplained = output.includes('Error: Lictor needs Node.js ');
  report(`@lictor/sdk/connect: loads under Node ${process.version}, or names the version that it needs`, code === 0 || isExplained, output);
}

/** Each package by itself, since one may bring types along that another lacks. */
async function checkEntryPoints(name) {
  const specifiers = entriesOf(join(packed, 'node_modules', '@lictor', name)).map(({ path }) => `@lictor/${name}${path.slice(1)}`);
  const imports = specifiers.map((specifier, position) => `import * as module${position} from '${specifier}';`).join('\n');
  const used = specifiers.map((_, position) => `module${position}`).join(', ');
  writeFileSync(consumerOf(name), `${imports}\nexport const used = [${used}];\n`);
  const { code, output } = await run(pinnedNode(), [consumerOf(name)], packed);
  report(`@lictor/${name}: all ${specifiers.length} entry points can be imported`, code === 0, output);
  await checkTypes(`@lictor/${name}`, [consumerOf(name)], ['--module', 'nodenext']);
}

/** The programs in this folder of test/surface were written for an earlier release, and never change. */
async function checkProgramsFor(release) {
  const programs = join(packed, release);
  cpSync(join(ROOT, 'test', 'surface', release), programs, { recursive: true });
  const files = readdirSync(programs).map((name) => join(programs, name));
  await checkTypes(`programs in ${release}`, files, ['--module', 'nodenext']);
  for (const file of files) {
    const { code, output } = await run(pinnedNode(), [file], packed);
    report(`${file.slice(packed.length + 1)} runs`, code === 0, output);
  }
}

/** It is a project below the packed one, so it finds the packages there and lends them none of its own. */
async function checkExpress() {
  const project = await npmInstall('packed/with-express', ['express@5.3.0']);
  cpSync(join(ROOT, 'test', 'traffic', 'support', 'express-program.mjs'), join(project, 'program.mjs'));
  const { code, output } = await run(pinnedNode(), ['program.mjs'], project);
  report('@lictor/sdk/connect: serves an Express application', code === 0, output);
}

async function checkWebUi() {
  const program = `
    import { startCluster } from '@lictor/testing/cluster';
    const cluster = await startCluster({ servers: 1, hcl: 'ui_config { enabled = true }' });
    const base = cluster.agent.httpAddress + '/ui/';
    const [asset] = /assets[^"]+/.exec(await (await fetch(base)).text());
    process.exitCode = (await fetch(base + asset)).ok ? 0 : 1;
    await cluster.stop();`;
  const { code, output } = await run(pinnedNode(), ['--input-type=module', '--eval', program], packed);
  report('@lictor/ui: an agent serves its page and assets', code === 0, output);
  report('@lictor/cli: the bundle has the web UI', existsSync(join(packed, 'node_modules/@lictor/cli/dist/bundle/site/index.html')));
}

async function checkTypes(what, files, flags) {
  const { code, output } = await run(pinnedNode(), [TYPESCRIPT, '--noEmit', '--strict', '--target', 'es2024', ...flags, ...files], packed);
  report(`${what}: types`, code === 0, output);
}

function consumerOf(name) {
  return join(packed, `${name}.ts`);
}

/** The modules that a package exports. A pattern stands for other files, and an entry without `default` is not published. */
function entriesOf(source) {
  return Object.entries(manifestOf(source).exports)
    .filter(([path, conditions]) => !path.includes('*') && 'default' in conditions)
    .map(([path, conditions]) => ({ path, ...conditions }));
}

function manifestOf(source) {
  return JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
}

function report(what, isGood, details = '') {
  counts[isGood ? 'passed' : 'failed']++;
  process.stdout.write(`    ${isGood ? 'ok  ' : 'FAIL'} ${what}\n${isGood ? '' : `${details}\n`}`);
}

function run(command, args, cwd, environment = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd, env: { ...process.env, ...environment }, stdio: ['ignore', 'pipe', 'pipe'] });
    running.add(child);
    const chunks = [];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => chunks.push(chunk));
    child.on('error', reject);
    child.on('close', (code) => {
      running.delete(child);
      resolve({ code, output: Buffer.concat(chunks).toString() });
    });
  });
}
