// Bundles the command line into packages/cli/dist/bundle: a small entry, and chunks beside it
// that each command loads on demand. It also builds the web UI, of which the bundle gets a copy.
// Sources are read directly (the `lictor-source` condition), so nothing need be built before.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const PACKAGES = join(ROOT, 'packages');
/** Another folder may be given, for tests that want a fresh one of their own. */
const OUTPUT = process.argv[2] === undefined ? join(PACKAGES, 'cli', 'dist', 'bundle') : resolve(process.argv[2]);
const RAFT_MANIFEST = join(PACKAGES, 'raft', 'package.json');

const startedMs = performance.now();
const staging = `${OUTPUT}.new`;
rmSync(staging, { recursive: true, force: true });
mkdirSync(staging, { recursive: true });

const bundle = await rolldown({
  input: { lictor: join(PACKAGES, 'cli', 'src', 'main.ts') },
  platform: 'node',
  // fastify requires these only for schemas and for `inject`, and the web UI uses neither.
  external: ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'],
  checks: { pluginTimings: false },
  resolve: { conditionNames: ['lictor-source', 'node', 'module', 'default'] },
  plugins: [nativeAddons(), regexEngine(), webUi(), ownModulesHaveNoSideEffects(), builtinsWithoutImports()],
  onLog: (level, log, handler) => {
    // A package that is not there must fail the build, not the first command that needs it.
    if (log.code === 'UNRESOLVED_IMPORT') throw new Error(log.message);
    if (level === 'warn' && log.code !== 'EVAL' && log.code !== 'CIRCULAR_DEPENDENCY') handler(level, log);
  },
});
const { output } = await bundle.write({
  dir: staging,
  format: 'esm',
  entryFileNames: '[name].js',
  chunkFileNames: '[name]-[hash].js',
  // Unused code goes, lines and names stay: stack traces are for people.
  minify: 'dce-only',
  // V8 keeps the text of each chunk in memory, and at twice the size if one character of a comment is beyond Latin-1.
  comments: { legal: true, annotation: false, jsdoc: false },
});
await bundle.close();

// By renaming, so that a command started meanwhile finds the old bundle or the new one.
const old = `${OUTPUT}.old`;
rmSync(old, { recursive: true, force: true });
if (existsSync(OUTPUT)) renameSync(OUTPUT, old);
renameSync(staging, OUTPUT);
rmSync(old, { recursive: true, force: true });

const chunks = output.filter(({ type }) => type === 'chunk');
const sizeKb = Math.round(chunks.reduce((sum, { code }) => sum + code.length, 0) / 1024);
process.stdout.write(
  `bundled ${chunks.length} chunks, ${sizeKb} KiB, into ${relative(ROOT, OUTPUT)} in ${Math.round(performance.now() - startedMs)} ms\n`,
);

/** LevelDB's addons lie beside the bundle, and what loads them looks there instead of in its own package. */
function nativeAddons() {
  return {
    name: 'native-addons',
    transform: (code, id) => (id.endsWith(join('node_modules', 'classic-level', 'binding.js')) ? bundleClassicLevel(code) : null),
  };
}

/** It picks among the platforms by itself, given another folder. */
function bundleClassicLevel(code) {
  const prebuilds = join(packageFolder('classic-level', packageFolder('level', RAFT_MANIFEST)), 'prebuilds');
  for (const platform of readdirSync(prebuilds).filter((name) => /^(linux-(x64|arm64)|darwin|win32-x64)/.test(name))) {
    cpSync(join(prebuilds, platform), join(staging, 'native', 'classic-level', 'prebuilds', platform), { recursive: true });
  }
  const here = "require('node:path').dirname(require('node:url').fileURLToPath(import.meta.url))";
  return replaceOnce(code, '(__dirname)', `(require('node:path').join(${here}, 'native', 'classic-level'))`);
}

/** RE2 is loaded by `require` when it is first needed, so it lies beside the bundle as a file of its own. */
function regexEngine() {
  const mesh = join(PACKAGES, 'mesh');
  return {
    name: 'regex-engine',
    buildStart: () => cpSync(createRequire(join(mesh, 'package.json')).resolve('re2js'), join(staging, 're2js.cjs')),
    transform: (code, id) => (id === join(mesh, 'src', 'regex.ts') ? replaceOnce(code, "('re2js') as", "('./re2js.cjs') as") : null),
  };
}

/** The site lies beside the bundle, and the agent looks there instead of in @lictor/ui. */
function webUi() {
  const ui = join(PACKAGES, 'ui');
  const site = join(ui, 'dist', 'site');
  return {
    name: 'web-ui',
    buildStart() {
      // A test that bundles for itself must not empty the folder from which the agents of other tests serve.
      if (process.argv[2] === undefined || !existsSync(site)) {
        const vite = join(packageFolder('vite', ui), 'bin', 'vite.js');
        const env = { ...process.env, NODE_ENV: 'production' };
        execFileSync(process.execPath, [vite, 'build', '--logLevel=warn'], { cwd: ui, env, stdio: 'inherit' });
      }
      cpSync(site, join(staging, 'site'), { recursive: true });
    },
    transform: (code, id) => (id.endsWith(join('http', 'ui', 'site.ts')) ? replaceOnce(code, '@lictor/ui/site/', './site/') : null),
  };
}

function packageFolder(name, from) {
  const manifest = from.endsWith('package.json') ? from : join(from, 'package.json');
  return realpathSync(dirname(createRequire(manifest).resolve(`${name}/package.json`)));
}

function replaceOnce(code, from, to) {
  if (from === '' || code.split(from).length !== 2) throw new Error(`cannot find what to replace: ${from}`);
  return code.replace(from, () => to);
}

/** Our packages only define things when loaded: what a command does not use is left out of its chunks. */
function ownModulesHaveNoSideEffects() {
  return {
    name: 'own-modules-have-no-side-effects',
    resolveId: {
      order: 'pre',
      async handler(source, importer, options) {
        if (!source.startsWith('.') && !source.startsWith('@lictor/')) return null;
        const resolved = await this.resolve(source, importer, { ...options, skipSelf: true });
        if (resolved === null || !resolved.id.startsWith(PACKAGES) || resolved.id.includes('node_modules')) return resolved;
        return { ...resolved, moduleSideEffects: resolved.id.endsWith(`${sep}main.ts`) };
      },
    },
  };
}

/**
 * An `import` of a built-in module reads every one of its exports, also those that Node loads on demand. For `node:http` that is all of
 * undici with HTTP/2, zlib and web streams. `process.getBuiltinModule` reads only what the chunk names.
 */
function builtinsWithoutImports() {
  const declaration = /^import (?:\* as )?([\w$]+)?(?:, )?(\{[^}]*\})? from ("node:[^"]+");$/gm;
  return {
    name: 'builtins-without-imports',
    renderChunk: (code) =>
      code.replace(declaration, (_line, whole, members, name) =>
        [whole, members?.replaceAll(' as ', ': ')]
          .filter((pattern) => pattern !== undefined)
          .map((pattern) => `const ${pattern} = process.getBuiltinModule(${name});`)
          .join(' '),
      ),
  };
}
