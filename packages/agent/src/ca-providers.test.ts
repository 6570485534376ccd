import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock, systemRandom } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { BuiltinCaProvider, type CaProvider } from '@lictor/pki/internal';
import { MemoryCaStore } from '@lictor/pki/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startEmbeddedAgent } from './embedded.ts';

it('an embedded server takes its CA from the provider that connect.ca_provider names, and shows none of its secrets', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'lictor-ca-providers-'));
  const [http = 0, serf = 0, server = 0] = await freePorts(3);
  const hcl = [
    `server = true bootstrap = true data_dir = ${JSON.stringify(dataDir)} bind_addr = "127.0.0.1" client_addr = "127.0.0.1"`,
    `ports { http = ${http} serf_lan = ${serf} serf_wan = -1 server = ${server} dns = -1 grpc_tls = -1 }`,
    'connect { enabled = true ca_provider = "acme" ca_config { hsm_pin = "pin-canary" } }',
  ];
  await expect(startEmbeddedAgent({ hcl })).rejects.toThrow('acme is not a valid CA provider');

  const store = new MemoryCaStore();
  const acme = (): CaProvider =>
    Object.assign(new BuiltinCaProvider({ store, clock: systemClock, random: systemRandom }), { secretConfigKeys: ['HsmPin'] });
  const log: string[] = [];
  const agent = await startEmbeddedAgent({ hcl, caProviders: new Map([['acme', acme]]), onLog: (line) => log.push(line) });
  onTestFinished(async () => {
    await agent.stop();
    rmSync(dataDir, { recursive: true, force: true });
  });
  const get = async (path: string): Promise<string> => (await fetch(`${agent.httpAddress}/v1/${path}`)).text();

  await vi.waitFor(async () => expect(await get('connect/ca/roots')).toContain('acme CA Primary Cert'), { timeout: 30_000 });
  expect(await get('agent/connect/ca/leaf/web')).toContain('BEGIN CERTIFICATE');
  const shown = [await get('connect/ca/configuration'), await get('agent/self'), ...log].join('\n');
  expect(shown).toContain('HsmPin');
  expect(shown).toContain('hsm_pin');
  expect(shown).not.toContain('pin-canary');
}, 60_000);
