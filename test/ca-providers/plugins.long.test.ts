import { existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { missingPrograms, ROOT, run } from '../support/process.ts';
import { CaApi } from './support/api.ts';
import { blockWith } from './support/page.ts';

/** The module and the suite import Lictor's packages, which these tests do not build. */
const FROM_SOURCES = { NODE_OPTIONS: '--conditions=lictor-source' };

describe.skipIf(missingPrograms('bash', 'jq', 'openssl').length > 0)('the plug-ins of the manual', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-plugins-'));
    symlinkSync(join(ROOT, 'packages/agent/node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'folder-ca.mjs'), blockWith('export default'));
    symlinkSync(join(ROOT, 'deploy/ca-plugins/openssl-ca'), join(folder, 'openssl-ca'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  async function expectSuitePasses(suite: string): Promise<void> {
    writeFileSync(join(folder, 'suite.mjs'), suite);
    const { code, stdout, stderr } = await run(process.execPath, ['--test-reporter=tap', 'suite.mjs'], {
      cwd: folder,
      env: { ...FROM_SOURCES, TMPDIR: folder },
    });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^# pass [1-9]\d$/m);
  }

  it('pass the contract suite: the command', () => expectSuitePasses(blockWith('caProviderContract(')));

  it('pass the contract suite: the module', () =>
    expectSuitePasses(`import { globSync, rmSync } from 'node:fs';
      import { afterEach, test } from 'node:test';
      import { caProviderContract } from '@lictor/pki/testing';
      import create from './folder-ca.mjs';
      const harness = { config: { PrivateKeyBits: 384 }, otherConfig: { PrivateKeyBits: 521 }, create, usesSystemTime: true };
      afterEach(() => globSync('*.json').forEach((file) => rmSync(file)));
      for (const { name, run } of caProviderContract(() => harness)) test(name, run);`));

  it('are the CA of an agent, whose API selects them and cannot name other code', async () => {
    const agent = await TestAgent.create();
    const hcl = blockWith('ca_plugins')
      .replaceAll(/\/usr\/local\/bin|\/opt\/lictor/g, folder)
      .replace('/var/lib/mesh-ca', agent.folder);
    agent.ownEnvironment = FROM_SOURCES;
    await agent.start('-dev', `-hcl=${hcl}`);
    onTestFinished(() => agent.stop());
    const api = new CaApi(agent.address);
    const first = await api.activeRoot();
    expect(first.Name).toBe('openssl CA Primary Cert');
    await api.expectLeafFor(first);

    const marker = join(agent.folder, 'marker');
    const code = { Args: ['touch', marker], Module: join(folder, 'folder-ca.mjs') };
    for (const name of ['command', 'exec', 'module', code.Module])
      await expect(api.configure(name, code)).rejects.toThrow('unknown CA provider');
    await api.configure('openssl', { ...code, Name: 'first' });
    expect(existsSync(marker)).toBe(false);
    await expect(api.configure('openssl', { Name: '../first' })).rejects.toThrow('exit code 78: Name must consist of letters');
    await expect(api.configure('folder', { LeafCertTTL: '1m' })).rejects.toThrow('error configuring provider: leaf cert TTL must be');

    await api.configure('folder', { Pin: 'canary' });
    const second = await api.activeRoot();
    await api.expectLeafFor(first, second);
    expect((await api.config()).Config).toEqual({ Pin: '<hidden>' });
    expect(readdirSync(agent.folder)).not.toContain('first.key');

    await api.configure('openssl', { Name: 'third' });
    await api.expectLeafFor(second, await api.activeRoot());
  });
});
