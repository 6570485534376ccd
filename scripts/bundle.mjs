// Bundles the command line into packages/cli/dist/bundle: a small entry, and files beside it
// that each command loads on demand. It also builds the web UI, of which the bundle gets a copy.
// Sources are read directly (the `lictor-source` condition), so nothing need be built before.
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { chunksAsScripts, SCOPE } from './lib/chunks-as-scripts.mjs';
import { librariesOfAddon, packagesOf, packagesOfSite, writeComponents } from './lib/components.mjs';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const PACKAGES = join(ROOT, 'packages');
const OUTPUT = join(PACKAGES, 'cli', 'dist', 'bundle');
const SITE = join(PACKAGES, 'ui', 'dist', 'site');
/** Has the fingerprint of the files from which the bundle was made. */
const STAMP = join(ROOT, 'node_modules', '.lictor-bundled');
const RAFT_MANIFEST = join(PACKAGES, 'raft', 'package.json');
const CLASSIC_LEVEL = packageFolder('classic-level', packageFolder('level', RAFT_MANIFEST));
const RE2 = requireFrom('mesh').resolve('re2js');
const CLI = join(PACKAGES, 'cli', 'src');

/** The files that Node itself loads, for the process and for a worker thread. CommonJS starts sooner, but has no top-level `await`. */
const ENTRIES = { 'lictor.cjs': join(CLI, 'loader', 'main.ts'), 'thread-main.js': join(CLI, 'loader', 'thread-main.ts') };
/**
 * The entries of each program, by the names of their files in the bundle. Programs are built separately: one build would cut the agent into
 * a hundred chunks, because other commands use parts of it, and finding and linking those would take a third of its start. Programs share no
 * classes and no state, and `cli` knows the others only by their entries.
 */
const PROGRAMS = {
  cli: { process: join(CLI, 'process.ts') },
  // The entry of `dev` only has its flags, so the agent's start does not load its code, and the package has the agent once.
  agent: { agent: join(CLI, 'commands', 'agent', 'index.ts'), dev: join(CLI, 'commands', 'dev', 'index.ts') },
  sidecar: { 'connect-proxy': join(CLI, 'commands', 'connect', 'proxy.ts'), 'proxy-run': join(CLI, 'commands', 'proxy', 'run.ts') },
  dataplane: { dataplane: join(CLI, 'commands', 'dataplane', 'index.ts') },
  threads: { threads: join(CLI, 'threads', 'programs.ts') },
  listeners: { listeners: join(CLI, 'threads', 'listeners.ts') },
  proxies: { proxies: join(CLI, 'threads', 'proxies.ts') },
  kubernetes: {
    'kubernetes-release': join(CLI, 'commands', 'kubernetes', 'release.ts'),
    'kubernetes-remote': join(CLI, 'commands', 'kubernetes', 'remote.ts'),
  },
  aws: { 'aws-sdk': join(PACKAGES, 'cloud', 'src', 'aws', 'sdk.ts') },
};
/** Packages that are loaded when their first export is read, each with a package of ours that depends on it. */
const LAZY_PACKAGES = { '@grpc/grpc-js': 'server', level: 'raft', pino: 'telemetry', 'tar-stream': 'server' };
/** Exports of lazy packages that are copied into the bundle, so that a table of such constants does not load the package. */
const COPIED_EXPORTS = { '@grpc/grpc-js': ['status'] };
/** Built-in modules that are loaded when their first export is read. Each takes from 1 to 15 ms, and most commands use none of them. */
const LAZY_BUILTINS =
  /^node:(child_process|crypto|dgram|dns|dns\/promises|fs\/promises|http2|https|inspector\/promises|readline|tls|tty|worker_threads|zlib)$/;
const OUTPUT_OPTIONS = {
  format: 'esm',
  entryFileNames: '[name].js',
  // Unused code goes, lines and names stay: stack traces are for people.
  minify: 'dce-only',
  comments: { legal: true, annotation: false, jsdoc: false },
};

const fingerprint = fingerprintOfInputs();
if (existsSync(OUTPUT) && existsSync(SITE) && existsSync(STAMP) && readFileSync(STAMP, 'utf8') === fingerprint) process.exit(0);

const startedMs = performance.now();
const staging = `${OUTPUT}.new`;
rmSync(staging, { recursive: true, force: true });
mkdirSync(staging, { recursive: true });

copyWebUi();
copyNativeAddons();
// RE2 is loaded by `require` when it is first needed, so it lies beside the bundle as a file of its own.
cpSync(RE2, join(staging, 're2js.cjs'));
const output = (
  await Promise.all([
    ...Object.entries(ENTRIES).map(buildEntry),
    ...Object.keys(PROGRAMS).map(buildProgram),
    ...Object.keys(LAZY_PACKAGES).map(buildPackage),
  ])
).flat();
const chunks = output.filter(({ type }) => type === 'chunk');
writeComponents(staging, bundledComponents());

// By renaming, so that a command started meanwhile finds the old bundle or the new one.
const old = `${OUTPUT}.old`;
rmSync(old, { recursive: true, force: true });
if (existsSync(OUTPUT)) renameSync(OUTPUT, old);
renameSync(staging, OUTPUT);
rmSync(old, { recursive: true, force: true });
writeFileSync(STAMP, fingerprint);

const sizeKb = Math.round(chunks.reduce((sum, { code }) => sum + code.length, 0) / 1024);
process.stdout.write(
  `bundled ${chunks.length} chunks, ${sizeKb} KiB, into ${relative(ROOT, OUTPUT)} in ${Math.round(performance.now() - startedMs)} ms\n`,
);

function fingerprintOfInputs() {
  const patterns = ['pnpm-lock.yaml', 'tsconfig.base.json', 'scripts/**/*.mjs', 'packages/*/*.*', 'packages/*/{src,public}/**/*.*'];
  const inputs = globSync(patterns, { cwd: ROOT }).filter((path) => !path.endsWith('.test.ts'));
  return hash(
    'sha256',
    inputs
      .sort()
      .map((path) => `${path} ${statSync(join(ROOT, path)).mtimeMs}`)
      .join('\n'),
  );
}

function buildEntry([name, file]) {
  return build(
    { input: file, plugins: [builtinsWithoutImports()] },
    { entryFileNames: name, format: name.endsWith('.cjs') ? 'cjs' : 'esm', strict: true },
  );
}

function buildProgram(program) {
  // All that a program needs before its first `import()` is one chunk. The AWS SDK is not split at all, because its modules assign their
  // exports late, which the chunk loader does not follow from one chunk to another.
  const codeSplitting = program === 'aws' ? false : { groups: [{ name: 'core', tags: ['$initial'] }] };
  return build(
    {
      input: PROGRAMS[program],
      // fastify requires these only for schemas and for `inject`, and the web UI uses neither.
      external: ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'],
      preserveEntrySignatures: 'allow-extension',
      plugins: [filesBesideTheBundle(), lazyImports(), ownModules(program), builtinsWithoutImports(), chunksAsScripts()],
    },
    { chunkFileNames: `${program}-[name]-[hash].js`, codeSplitting },
  );
}

function buildPackage(name) {
  const input = { [basename(name)]: requireFrom(LAZY_PACKAGES[name]).resolve(name) };
  return build(
    { input, plugins: [filesBesideTheBundle(), builtinsWithoutImports(), chunksAsScripts()] },
    { chunkFileNames: `${basename(name)}-[hash].js` },
  );
}

async function build(inputOptions, outputOptions) {
  const bundle = await rolldown({
    platform: 'node',
    checks: { pluginTimings: false },
    resolve: { conditionNames: ['lictor-source', 'node', 'module', 'default'] },
    onLog: (level, log, handler) => {
      // A package that is not there must fail the build, not the first command that needs it.
      if (log.code === 'UNRESOLVED_IMPORT') throw new Error(log.message);
      if (level === 'warn' && log.code !== 'EVAL' && log.code !== 'CIRCULAR_DEPENDENCY') handler(level, log);
    },
    ...inputOptions,
  });
  const written = await bundle.write({ dir: staging, ...OUTPUT_OPTIONS, ...outputOptions });
  await bundle.close();
  return written.output;
}

function copyWebUi() {
  const ui = join(PACKAGES, 'ui');
  const vite = join(packageFolder('vite', ui), 'bin', 'vite.js');
  const env = { ...process.env, NODE_ENV: 'production' };
  execFileSync(process.execPath, [vite, 'build', '--logLevel=warn'], { cwd: ui, env, stdio: 'inherit' });
  cpSync(SITE, join(staging, 'site'), { recursive: true });
}

/** LevelDB picks among the platforms by itself, given another folder. */
function copyNativeAddons() {
  const prebuilds = join(CLASSIC_LEVEL, 'prebuilds');
  for (const platform of readdirSync(prebuilds).filter((name) => /^(linux-(x64|arm64)|darwin|win32-x64)/.test(name))) {
    cpSync(join(prebuilds, platform), join(staging, 'native', 'classic-level', 'prebuilds', platform), { recursive: true });
  }
}

/** The bundlers know the modules. What is copied, or compiled into the addon, is named here. */
function bundledComponents() {
  const others = [RE2, packageFolder('@fontsource-variable/inter', join(PACKAGES, 'ui')), packageFolder('napi-macros', CLASSIC_LEVEL)];
  return [
    ...packagesOfSite(join(SITE, 'licenses.md')),
    ...packagesOf([...chunks.flatMap(({ moduleIds }) => moduleIds).filter((id) => !isOurs(id)), ...others]),
    ...librariesOfAddon(CLASSIC_LEVEL),
  ];
}

/** Makes the modules that load LevelDB's addon, RE2 and the web UI look beside the bundle instead of in a package. */
function filesBesideTheBundle() {
  const replacements = [
    [join('classic-level', 'binding.js'), '(__dirname)', "(require('node:path').join(import.meta.dirname, 'native', 'classic-level'))"],
    [join('mesh', 'src', 'regex.ts'), "('re2js') as", "('./re2js.cjs') as"],
    [join('http', 'ui', 'app.ts'), '@lictor/ui/site/', './site/'],
  ];
  return {
    name: 'files-beside-the-bundle',
    transform: {
      filter: { id: /(binding\.js|regex\.ts|app\.ts)$/ },
      handler(code, id) {
        const [, from, to] = replacements.find(([file]) => id.endsWith(file)) ?? [];
        return from === undefined ? null : replaceOnce(code, from, to);
      },
    },
  };
}

/**
 * Gives our modules a stand-in for each lazy package and built-in module: a CommonJS module with a getter for each export. The bundler reads
 * an export of CommonJS wherever it is used, so the first use loads the real module. An ES module in between lets all importers share one
 * copy of the getters.
 */
function lazyImports() {
  const [FACADE, GETTERS] = ['\0lazy:', '\0getters:'];
  return {
    name: 'lazy-imports',
    resolveId: {
      order: 'pre',
      filter: { id: { exclude: /^(\.\.?\/.*\.[jt]s$|@lictor\/)/ } },
      handler(source, importer = '', { kind }) {
        if (source.startsWith(GETTERS)) return { id: source, moduleSideEffects: false };
        const isLazy =
          kind === 'import-statement' && isOurs(importer) && (LAZY_BUILTINS.test(source) || Object.hasOwn(LAZY_PACKAGES, source));
        return isLazy ? { id: FACADE + source, moduleSideEffects: false } : null;
      },
    },
    load: {
      filter: { id: /^.(lazy|getters):/ },
      handler(id) {
        const source = id.slice(id.indexOf(':') + 1);
        const exported = requireFrom(LAZY_PACKAGES[source] ?? 'cli')(source);
        const copied = COPIED_EXPORTS[source] ?? [];
        const names = Object.keys(exported).filter((name) => name !== 'default' && !copied.includes(name));
        const copies = copied.map((name) => `export const ${name} = ${JSON.stringify(exported[name])};`).join('');
        if (id.startsWith(FACADE)) return `export { ${names.join(', ')} } from ${JSON.stringify(GETTERS + source)};${copies}`;
        const real = isBuiltin(source) ? `process.getBuiltinModule('${source}')` : `${SCOPE}.load('./${basename(source)}.js').default`;
        return `let loaded;
          for (const name of '${names.join(' ')}'.split(' '))
            Object.defineProperty(exports, name, { enumerable: true, get: () => (loaded ??= ${real})[name] });`;
      },
    },
  };
}

/**
 * Our packages only define things when loaded: what a program does not use is left out of its chunks. The entries of other programs are
 * left out too, and imported from their own files.
 */
function ownModules(program) {
  const others = Object.entries(PROGRAMS).flatMap(([name, entries]) => (name === program ? [] : Object.entries(entries)));
  return {
    name: 'own-modules',
    resolveId: {
      order: 'pre',
      filter: { id: /^(\.|@lictor\/)/ },
      async handler(source, importer, options) {
        const resolved = await this.resolve(source, importer, { ...options, skipSelf: true });
        if (resolved === null || !isOurs(resolved.id)) return resolved;
        const [entry] = others.find(([, file]) => file === resolved.id) ?? [];
        if (entry !== undefined) return { id: `./${entry}.js`, external: true };
        return { ...resolved, moduleSideEffects: false };
      },
    },
  };
}

/**
 * An `import` of a built-in module reads every one of its exports, also those that Node loads on demand. For `node:http` that is all of
 * undici with HTTP/2, zlib and web streams. `process.getBuiltinModule` reads only what the chunk names.
 */
function builtinsWithoutImports() {
  const declaration = /^import (?:\* as )?([\w$]+)?(?:, )?(\{[^}]*\})? from "([^"]+)";$/gm;
  return {
    name: 'builtins-without-imports',
    renderChunk: (code) =>
      code.replace(declaration, (line, whole, members, name) => {
        if (!isBuiltin(name)) return line;
        return [whole, members?.replaceAll(' as ', ': ')]
          .filter((pattern) => pattern !== undefined)
          .map((pattern) => `const ${pattern} = process.getBuiltinModule("${name}");`)
          .join(' ');
      }),
  };
}

function isOurs(file) {
  return file.startsWith(PACKAGES) && !file.slice(PACKAGES.length).includes('node_modules');
}

function requireFrom(ourPackage) {
  return createRequire(join(PACKAGES, ourPackage, 'package.json'));
}

function packageFolder(name, from) {
  const manifest = from.endsWith('package.json') ? from : join(from, 'package.json');
  return realpathSync(dirname(createRequire(manifest).resolve(`${name}/package.json`)));
}

function replaceOnce(code, from, to) {
  if (from === '' || code.split(from).length !== 2) throw new Error(`cannot find what to replace: ${from}`);
  return code.replace(from, () => to);
}
