import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemRandom } from '@lictor/base/system';
import { NO_TOKEN } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServerConfig } from '../../../config.ts';
import { FEATURE_LEVEL_RAISE } from '../../../fsm/commands/system.ts';
import { aclTokensTable } from '../../../state/tables/acl.ts';
import { aclCaller, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer, type TestServer } from '../../../testing/server.ts';

const SECRET = 'aaaaaaaa-1111-2222-3333-444444444444';
const WITHOUT_TOKEN = { ...TEST_ACL_CONFIG, initialManagementToken: NO_TOKEN };

let dataDir: string;
let server: TestServer;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'lictor-acl-'));
});
afterEach(async () => {
  await server.stop();
  await rm(dataDir, { recursive: true });
});

async function start(config: Partial<ServerConfig> = {}): Promise<ReturnType<typeof aclCaller>> {
  server = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false, ...config }, { random: systemRandom });
  return aclCaller(server);
}

const bootstrap = (secret = '') => aclCaller(server, '').call('ACL.Bootstrap', { secret });

describe('ACL.Bootstrap', () => {
  it('succeeds for one of two callers, and is not used up by an invalid secret', async () => {
    await start({ acl: WITHOUT_TOKEN });
    await expect(bootstrap('short')).rejects.toThrow('not a valid UUID');
    const first = bootstrap(SECRET);
    await expect(bootstrap()).rejects.toThrow(/^Permission denied: ACL bootstrap no longer allowed \(reset index: \d+\)$/);
    expect(await aclCaller(server, SECRET).listTokens()).toContainEqual(await first);
    expect(JSON.stringify(server.logger.lines)).not.toContain(SECRET);
  });

  it('stays used up when a backup is restored before ACLs are enabled', async () => {
    const archive = await (await start()).call('Snapshot.Save', {});
    await server.stop();
    await (await start({ acl: null, dataDir })).call('Snapshot.Restore', { archive });
    await server.stop();
    await start({ dataDir });
    await expect(bootstrap()).rejects.toThrow('no longer allowed');
  });

  it.each([
    ['a shell', (index: number) => `${index}\n`],
    ['Notepad', (index: number) => `\uFEFF${index} \r\n`],
    ['PowerShell', (index: number) => Buffer.from(`\uFEFF${index}\r\n`, 'utf16le')],
  ])('works once more with a reset file from %s', async (_program, encode) => {
    await start({ acl: WITHOUT_TOKEN, dataDir });
    const { CreateIndex: index } = await bootstrap();
    const file = join(dataDir, 'acl-bootstrap-reset');
    await writeFile(file, 'yes');
    await expect(bootstrap()).rejects.toThrow('acl-bootstrap-reset must contain one number');
    await writeFile(file, encode(index));
    const { CreateIndex: next } = await bootstrap();
    expect(await readdir(dataDir)).not.toContain('acl-bootstrap-reset');
    await writeFile(file, encode(index));
    await expect(bootstrap()).rejects.toThrow(`Invalid bootstrap reset index (specified ${index}, reset index: ${next})`);
  });
});

describe('the built-ins', () => {
  const raiseLevel = () => server.consensus.propose({ type: FEATURE_LEVEL_RAISE, version: 1, timeMs: 0, body: { level: 2 } });

  it('are written as soon as the cluster has the feature', async () => {
    await start({ featureLevel: 1 });
    const tokens = (): number => server.store.reader().count(aclTokensTable);
    expect(tokens()).toBe(0);
    await raiseLevel();
    await expect.poll(tokens).toBe(2);
  });

  it('leave no moment for a bootstrap before initial_management', async () => {
    await start({ featureLevel: 1 });
    await raiseLevel();
    await expect(bootstrap()).rejects.toThrow('no longer allowed');
  });

  it('are written again after the restore of a snapshot without ACLs', async () => {
    const archive = await (await start({ acl: null })).call('Snapshot.Save', {});
    await server.stop();
    const admin = await start();
    await admin.call('Snapshot.Restore', { archive });
    expect(await admin.listTokens()).toMatchObject([{ Description: 'Anonymous Token' }, { Description: 'Initial Management Token' }]);
  });
});

describe('tokens, policies, roles and the bootstrap', () => {
  it.each(['restart', 'restore'])('survive a %s', async (event) => {
    const before = await start({ dataDir });
    await before.setPolicy({ Name: 'p', Rules: 'acl = "write"' });
    await before.setRole({ Name: 'r', Policies: [{ Name: 'p' }] });
    await before.createToken({
      SecretID: SECRET,
      Roles: [{ Name: 'r' }],
      TemplatedPolicies: [{ TemplateName: 'builtin/dns' }],
      ExpirationTTL: '1h',
    });
    const tokens = await before.listTokens();
    const archive = await before.call('Snapshot.Save', {});
    await server.stop();
    if (event === 'restart') await start({ dataDir });
    else await (await start()).call('Snapshot.Restore', { archive });
    expect(await aclCaller(server, SECRET).listTokens()).toEqual(tokens);
    await expect(bootstrap()).rejects.toThrow('no longer allowed');
  });
});
