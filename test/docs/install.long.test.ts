import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { startLiveAgent } from '@lictor/cli/internal/testing';
import { IS_DEEP, requires } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { blocksOf } from '../support/paste.ts';
import { ROOT, run } from '../support/process.ts';

/** Building, packing and installing take several minutes each on an overloaded machine. */
const COMMAND_MS = 900_000;
const isRepository = requires('a git repository', existsSync(join(ROOT, '.git')));

/** Follows "Install" of the README and "Libraries" of docs/install.md in a clone of the last commit. npm's global folder is a temporary one. */
it.runIf(isRepository)('the manual installs a command and packages that work without the clone', { timeout: 2 * COMMAND_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-install-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [clone, shop, prefix] = [join(folder, 'lictor'), join(folder, 'shop'), join(folder, 'global')];
  const env = { npm_config_prefix: prefix, PATH: `${join(prefix, 'bin')}${delimiter}${process.env['PATH']}` };
  const succeed = async (command: string, args: string[], cwd: string, more: Record<string, string> = {}): Promise<string> => {
    const { code, stdout, stderr } = await run(command, args, { cwd, env: { ...env, ...more }, timeoutMs: COMMAND_MS });
    expect(code, `${command} ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  await succeed('git', ['clone', '--quiet', ROOT, clone], folder);
  // The gate has just compiled these sources in a clean clone, so only `.ci/deep` lets the README's commands do that once more.
  const compiled = IS_DEEP ? [] : globSync('packages/*/dist', { cwd: ROOT });
  const filter = (path: string): boolean => !/\bdist.(?:bundle|site|mutants)\b/.test(path);
  for (const path of compiled) cpSync(join(ROOT, path), join(clone, path), { recursive: true, filter });
  mkdirSync(shop);
  writeFileSync(join(shop, 'package.json'), JSON.stringify({ name: 'shop', private: true }));

  const blocks = [...blocksOf('README.md', 'Install'), ...blocksOf('docs/install.md', 'Libraries')];
  expect(blocks).toHaveLength(2);
  for (const { commands } of blocks) await succeed('bash', ['-e', '-c', commands], clone);
  rmSync(clone, { recursive: true });

  const agent = await startLiveAgent();
  onTestFinished(() => agent.stop());
  const address = { CONSUL_HTTP_ADDR: agent.address };
  expect(await succeed(join(prefix, 'bin', 'lictor'), ['members'], shop, address)).toContain('alive');

  writeFileSync(join(shop, 'hello.mts'), firstExampleOf('docs/node.md'));
  expect(await succeed(process.execPath, ['hello.mts'], shop, address)).toBe('hello, web\n');
  writeFileSync(join(shop, 'cluster.mts'), firstExampleOf('packages/testing/README.md'));
  expect(await succeed(process.execPath, ['cluster.mts'], shop)).toContain('hello from echo');
});

function firstExampleOf(page: string): string {
  return /^```ts\n(.*?)^```$/ms.exec(readFileSync(join(ROOT, page), 'utf8'))?.[1] ?? '';
}
