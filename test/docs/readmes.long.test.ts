import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { commandTable } from '@lictor/cli';
import { findCommand, type LiveAgent, run as runCli, startLiveAgent } from '@lictor/cli/internal/testing';
import { volume } from '@lictor/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ROOT, run } from '../support/process.ts';

/** An example in a package's README. Every one runs and prints what the README says. */
interface Example {
  /** Matches the output. */
  readonly prints: RegExp;
  /** The output of each further example, in order. */
  readonly further?: readonly string[];
  /** The package in whose folder it runs, if its own does not have the needed dependencies. */
  readonly from?: string;
}

const EXAMPLES: Readonly<Record<string, Example>> = {
  agent: { prints: /^http:\/\/127\.0\.0\.1:9500\n$/, further: ['hello, web 3\n'] },
  api: { prints: /^ENOTFOUND\n$/ },
  config: { prints: /^dc1 8500\n$/ },
  'client-agent': { prints: /^spiffe:\/\/[0-9a-f-]{36}\.consul\/ns\/default\/dc\/dc1\/svc\/web\n$/, from: 'cli' },
  dataplane: { prints: /^\[ '127\.0\.0\.1' \]\n$/, from: 'cli' },
  kubernetes: { prints: /^envoy refuse\n$/ },
  mesh: { prints: /^Matched L4 intention: default\/\* => default\/socat \(Precedence: 8, Action: DENY\)\n\/hello allow\n\/admin deny\n$/ },
  pki: { prints: /^spiffe:\/\/[0-9a-f-]{36}\.consul\/ns\/default\/dc\/dc1\/svc\/web serial 08\n$/ },
  protocol: { prints: /^web 8080\n404 unknown service ID: web\n$/ },
  proxy: { prints: /^127\.0\.0\.1:9191 now reaches socat, as web\n$/ },
  sdk: { prints: /^hello\n(?:\[\]\n)*\[ '10\.0\.0\.1:8080' \]\n$/, further: ['done\n'] },
  server: { prints: /^hello true\n$/ },
  testing: { prints: /^hello from echo\n\n$/, further: ['v2\n', 'undefined\n', ''] },
};
/** Packages that are commands. Their examples are shell blocks, which are tested below and in packages/bench, packages/conformance and packages/sim. */
const COMMANDS = new Set(['bench', 'cli', 'conformance', 'sim']);

/** The packages that the build contains. */
const packages = (JSON.parse(readFileSync(join(ROOT, 'tsconfig.json'), 'utf8')) as { references: { path: string }[] }).references
  .filter(({ path }) => path.startsWith('packages/'))
  .map(({ path }) => path.replace('packages/', ''));
const hasReadme = (name: string): boolean => existsSync(join(ROOT, 'packages', name, 'README.md'));
const readme = (name: string): string => (hasReadme(name) ? readFileSync(join(ROOT, 'packages', name, 'README.md'), 'utf8') : '');
const blocks = (text: string, language: string): string[] =>
  [...text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'))].map(([, block = '']) => block);

let agent: LiveAgent;
beforeAll(async () => {
  agent = await startLiveAgent();
});
afterAll(() => agent.stop());

describe('the README of', () => {
  it('every package contains an example', () => {
    const without = packages.filter((name) => blocks(readme(name), COMMANDS.has(name) ? 'sh' : 'ts').length === 0);
    expect(without).toEqual([]);
    expect(Object.keys(EXAMPLES).filter((name) => !packages.includes(name))).toEqual([]);
  });

  it.each(packages.filter((name) => !COMMANDS.has(name) && hasReadme(name)))('%s has a working example', async (name) => {
    const { prints, from = name } = EXAMPLES[name] ?? { prints: /./ };
    const [input = ''] = blocks(readme(name), 'ts');
    const args = ['--conditions=lictor-source', '--input-type=module-typescript', '--disable-warning=ExperimentalWarning'];
    const env = { CONSUL_HTTP_ADDR: agent.address };
    const { code, stdout, stderr } = await run(process.execPath, args, { input, env, cwd: join(ROOT, 'packages', from) });
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(prints);
  });

  it('cli has working commands', async () => {
    const [block = ''] = blocks(readme('cli'), 'sh');
    const lines = block.split('\n').filter((line) => line !== '' && !/ (?:agent|lock|watch) /.test(line));
    expect(lines.length).toBeGreaterThan(4);
    for (const line of lines) {
      const words = line.replace(/ +#.*/, '').replaceAll("'", '').split(' ').slice(1);
      const { exitCode, stderr } = await runCli(words, { agent: agent.address });
      expect([line, exitCode, stderr]).toEqual([line, 0, '']);
    }
  });

  it('bench has a working command', async () => {
    const args = ['--conditions=lictor-source', 'packages/bench/src/main.ts', '--rounds=1', '--only=no-such-row'];
    const { code, stdout } = await run(process.execPath, args, { cwd: ROOT });
    expect([code, stdout]).toEqual([0, expect.stringContaining('| measurement | Lictor |')]);
  });
});

describe.runIf(process.platform === 'linux')('installed into an empty project, and on the oldest Node that it supports,', () => {
  const manifestOf = (name: string) => JSON.parse(readFileSync(join(ROOT, name, 'package.json'), 'utf8'));
  const { packageManager, devDependencies } = manifestOf('.');
  const INSTALLERS = { pnpm: ['npx', '--yes', packageManager, 'add'], npm: ['npm', 'install', '--no-audit'] };
  const installations = ['sdk', 'proxy', 'server', 'client-agent', 'agent', 'testing', 'cli'].flatMap((name) =>
    Object.entries(INSTALLERS).map(([manager, install]) => ({ name, manager, install })),
  );
  let folder: string;
  let address: string;
  // The examples must not find the services that earlier tests have registered.
  beforeEach(async () => {
    const own = await startLiveAgent();
    address = own.address;
    return () => own.stop();
  });
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-alone-'));
    return () => rmSync(folder, { recursive: true, force: true });
  });

  async function succeed([command = '', ...args]: readonly string[], cwd: string): Promise<string> {
    const { code, stdout, stderr } = await run(command, args, { cwd, env: { CONSUL_HTTP_ADDR: address } });
    expect(code, `${command} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  it.each(installations.slice(0, volume(1, installations.length)))('$name works with $manager', async ({ name, manager, install }) => {
    const [vendor, project] = [join(folder, name), mkdtempSync(join(folder, manager))];
    const wanted = /npm run tarballs -- \S+ ([a-z -]+)/.exec(readme(name))?.[1]?.split(' ') ?? [name];
    if (!existsSync(vendor)) await succeed([process.execPath, 'scripts/pack.mjs', vendor, ...wanted], ROOT);
    writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
    const oldest = `${manifestOf(`packages/${name}`).engines.node.slice('>='.length)}.0.0`.split('.', 3).join('.');
    const tools = [`oldest-node@npm:node-linux-${process.arch}@${oldest}`, `@types/node@${devDependencies['@types/node']}`];
    if (name === 'testing') tools.push(`testcontainers@${manifestOf('packages/testing').devDependencies.testcontainers}`);
    await succeed([...install, '--ignore-scripts', ...globSync(join(vendor, '*.tgz')), ...tools], project);
    const node = join(project, 'node_modules/oldest-node/bin/node');
    if (name === 'cli') {
      const path = `PATH=${join(node, '..')}:/usr/bin:/bin`;
      return expect(await succeed(['env', path, 'node_modules/.bin/lictor', 'members'], project)).toContain('alive');
    }

    const examples = blocks(readme(name), 'ts').map((code, at) => ({ code, file: `example-${at}.ts` }));
    for (const { code, file } of examples) writeFileSync(join(project, file), code);
    const strict = ['--noEmit', '--strict', '--target', 'es2024', '--module', 'nodenext', '--types', 'node'];
    await succeed([join(ROOT, 'node_modules/.bin/tsc'), ...strict, ...examples.map(({ file }) => file)], project);
    const { prints, further = [] } = EXAMPLES[name]!;
    for (const round of ['first run', 'second run']) {
      const printed: string[] = [];
      // The examples with containers need an image, so test/compose runs them.
      for (const { code, file } of examples) if (!code.includes('/containers')) printed.push(await succeed([node, file], project));
      expect(printed, round).toEqual([expect.stringMatching(prints), ...further]);
    }
  });
});

describe('a command in the pages', () => {
  const pages = [
    'README.md',
    'CONTRIBUTING.md',
    ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((file) => `docs/${file}`),
  ]
    .concat(packages.filter(hasReadme).map((name) => `packages/${name}/README.md`))
    .filter((file) => file.endsWith('.md'));
  const text = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

  it('of `lictor` exists and has the flags that the page uses', async () => {
    const unknown: string[] = [];
    let looked = 0;
    for (const page of pages) {
      const spans = [...text(page).matchAll(/`lictor ([a-z][^`\n]*)`/g)].map(([, words = '']) => words);
      const lines = blocks(text(page), 'sh').flatMap((block) =>
        block.split('\n').map((line) => /^(?:\S*\/)?lictor (.*?)(?: +#.*| &.*)?$/.exec(line)?.[1] ?? ''),
      );
      for (const line of [...spans, ...lines].flatMap((each) => (each === '' ? [] : each.split(' | lictor ')))) {
        const words = line.replaceAll("'", '').split(/[ =]/);
        looked += 1;
        const match = findCommand(commandTable, words);
        if (match === undefined) {
          unknown.push(`${page}: lictor ${line}`);
          continue;
        }
        const { stdout } = await runCli([...match.name.split(' '), '-help']);
        const flags = match.args.filter((word) => /^-[a-z]/.test(word));
        for (const flag of flags)
          if (!stdout.includes(`  ${flag}`) && !['-h', '-help'].includes(flag)) unknown.push(`${page}: lictor ${line}: ${flag}`);
      }
    }
    expect(looked).toBeGreaterThan(40);
    expect(unknown).toEqual([]);
  });

  it('of npm or pnpm is an existing script, and paths in it exist', () => {
    const { scripts } = JSON.parse(text('package.json')) as { scripts: Record<string, string> };
    const missing: string[] = [];
    for (const page of pages) {
      for (const [, script = ''] of text(page).matchAll(/(?:^|`|npx )(?:npm run|pnpm run|npm) ([a-z:]+)/gm)) {
        if (!['install', 'pack', 'and', 'or'].includes(script) && scripts[script] === undefined) missing.push(`${page}: ${script}`);
      }
      for (const [, path = ''] of text(page).matchAll(/(?<=[`( ])((?:docs|packages|test|scripts|\.ci)\/[\w./-]*[\w-])(?=[`) :,])/g)) {
        const [top, ...rest] = path.split('/');
        const parent = join(ROOT, top ?? '', ...rest.slice(0, -1));
        const isThere = readdirSync(parent, { withFileTypes: true }).some(({ name }) => name === rest.at(-1));
        if (!isThere) missing.push(`${page}: ${path}`);
      }
      for (const [, target = ''] of text(page).matchAll(/\]\((?!https?:)([^)#]+)(?:#[^)]*)?\)/g)) {
        const file = join(ROOT, page, '..', target);
        if (!readdirSync(join(file, '..')).includes(file.split('/').at(-1) ?? '')) missing.push(`${page}: ${target}`);
      }
    }
    expect(missing).toEqual([]);
  });
});
