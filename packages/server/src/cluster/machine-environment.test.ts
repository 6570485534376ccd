import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import tls from 'node:tls';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createAgentCalls } from '../agent-rpc.ts';
import { put, TestCluster } from '../testing/cluster.ts';
import { type AgentCa, createAgentCa, EVERYTHING_VERIFIED } from '../tls/testing/certificates.ts';
import type { NetworkConfig } from './config.ts';

type Tls = NonNullable<NetworkConfig['tls']>;
const NAMES = ['a', 'b', 'c'];
const PROXY_VARIABLES = ['grpc_proxy', 'http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY', 'all_proxy'];
const defaults = { ciphers: tls.DEFAULT_CIPHERS, maxVersion: tls.DEFAULT_MAX_VERSION };

let folder: string;
let cluster: TestCluster;
let proxy: Server;
let proxied: number;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-environment-'));
  cluster = new TestCluster();
  proxied = 0;
  proxy = createServer((socket) => {
    proxied++;
    socket.destroy();
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  Object.assign(tls, { DEFAULT_CIPHERS: defaults.ciphers, DEFAULT_MAX_VERSION: defaults.maxVersion });
  await cluster.stopAll();
  await new Promise((resolve) => proxy.close(resolve));
  rmSync(folder, { recursive: true, force: true });
});

function stubProxy(): void {
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  for (const name of PROXY_VARIABLES) vi.stubEnv(name, url);
  for (const name of ['no_proxy', 'NO_PROXY', 'no_grpc_proxy']) vi.stubEnv(name, '');
}

async function tlsOf(owner: string, ca: AgentCa, name: string, options = EVERYTHING_VERIFIED): Promise<Tls> {
  const { caPems, certPem, keyPem } = await ca.material(name);
  const file = (kind: string, text: string): string => {
    const path = join(folder, `${owner}-${kind}.pem`);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  };
  return {
    options,
    files: { caFile: file('ca', caPems.join('')), caPath: '', certFile: file('cert', certPem), keyFile: file('key', keyPem.reveal()) },
  };
}

const deps = { clock: systemClock, logger: silentLogger, metrics: silentMetrics };

describe('the environment of the process', () => {
  it('does not send heartbeats, Raft messages or calls between nodes through a web proxy', async () => {
    stubProxy();
    for (const name of NAMES) await cluster.add(name);
    const follower = await cluster.follower();
    expect((await put(follower, 'k')).value).toBe(true);
    const agent = createAgentCalls(null, deps);
    expect(await agent.call(follower.config.rpcAddress, 'Status.Peers', {}, {})).toMatchObject({ value: { length: 3 } });
    agent.close();
    expect(proxied).toBe(0);
  });

  it('changes neither certificate verification nor TLS versions and cipher suites between nodes', async () => {
    stubProxy();
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    // This has the effect of --tls-max-v1.2 and --tls-cipher-list in NODE_OPTIONS.
    Object.assign(tls, { DEFAULT_MAX_VERSION: 'TLSv1.2', DEFAULT_CIPHERS: 'AES128-SHA' });
    const ca = await createAgentCa();
    const newest = { ...EVERYTHING_VERIFIED, minVersion: 'TLSv1.3' as const };
    for (const name of NAMES) await cluster.add(name, {}, { tls: await tlsOf(name, ca, 'server.dc1.consul', newest) });
    const follower = await cluster.follower();
    expect((await put(follower, 'k')).value).toBe(true);

    const untrusting = await tlsOf('untrusting', ca, 'client.dc1.consul');
    const otherCa = join(folder, 'other-ca.pem');
    writeFileSync(otherCa, (await createAgentCa()).pem);
    const agent = createAgentCalls({ ...untrusting, files: { ...untrusting.files, caFile: otherCa } }, deps);
    await expect(agent.call(follower.config.rpcAddress, 'Status.Peers', {}, {})).rejects.toMatchObject({ code: 'unavailable' });
    agent.close();
    expect(proxied).toBe(0);
  });
});
