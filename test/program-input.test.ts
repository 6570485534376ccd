import { mkdtempSync, rmSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { startCluster } from '@lictor/testing/cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from './support/process.ts';

const hasIpv6 = Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === '::1'));

describe('an agent', () => {
  it('accepts the fields in a body that Consul accepts', async () => {
    const cluster = await startCluster({ servers: 1 });
    onTestFinished(() => cluster.stop());
    const send = async (method: string, path: string, body: object): Promise<number> =>
      (await fetch(`${cluster.servers[0]?.httpAddress}/v1/${path}`, { method, body: JSON.stringify(body) })).status;
    expect(await send('PUT', 'catalog/register', { Node: 'a', Address: '127.0.0.9', Token: '', CreateIndex: 0 })).toBe(200);
    expect(await send('PUT', 'catalog/deregister', { Node: 'a', token: 'x' })).toBe(200);
    expect(await send('POST', 'discovery-chain/web', { Token: '' })).toBe(200);
    expect(await send('PUT', 'catalog/deregister', { Node: 'a', Tokens: '' })).toBe(400);
    expect(await send('PUT', 'catalog/deregister', { Node: 'a', PeerName: '' })).toBe(200);
    expect(await send('PUT', 'catalog/deregister', { Node: 'a', PeerName: 'west' })).toBe(400);
    const readOptions = { AllowStale: false, MaxQueryTime: 0, Filter: '', NodeMetaFilters: null, Source: { Node: '' } };
    expect(await send('PUT', 'internal/service-virtual-ip', { Service: 'web', ManualVIPs: [], ...readOptions })).toBe(200);
  }, 60_000);

  it.skipIf(!hasIpv6)(
    'on ::1 writes brackets before each port',
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'lictor-ipv6-'));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const [http, dns, server, serf] = await freePorts(4);
      const lines: string[] = [];
      const agent = await startEmbeddedAgent({
        hcl: [
          `server = true bootstrap = true data_dir = "${folder}" bind_addr = "::1" client_addr = "::1" log_level = "debug"`,
          `ports { http = ${http} dns = ${dns} server = ${server} serf_lan = ${serf} serf_wan = -1 grpc = -1 grpc_tls = -1 }`,
        ],
        onLog: (line) => lines.push(line),
      });
      onTestFinished(() => agent.stop());
      const text = (await (await fetch(`${agent.httpAddress}/v1/agent/self`)).text()) + lines.join('\n');
      expect(text).toContain(`tcp://[::1]:${dns}`);
      expect(text.match(/.{0,40}::1:\d+/g)).toBeNull();
    },
    60_000,
  );
});
