import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { createTestCa } from '@lictor/pki/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type EmbeddedAgent, type FetchedSettings, type SettingsSource, startEmbeddedAgent } from '../index.ts';

const HOUR_MS = 3_600_000;
const SOON = { timeout: 30_000, interval: 20 };
const MANAGEMENT_TOKEN = randomUUID();

async function call<T>({ httpAddress }: EmbeddedAgent, method: string, path: string, body?: object): Promise<T> {
  const init = { method, headers: { 'x-consul-token': MANAGEMENT_TOKEN }, ...(body !== undefined && { body: JSON.stringify(body) }) };
  const response = await fetch(`${httpAddress}/v1/${path}`, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
  return JSON.parse(text || 'null') as T;
}

/** The configuration that both agents have: a name, a folder and free ports. */
async function placeOf(node: string, folder: string): Promise<{ readonly hcl: string; readonly gossipAddress: string }> {
  const [http = 0, serf = 0, rpc = 0] = await freePorts(3);
  const hcl = `node_name = "${node}" data_dir = ${JSON.stringify(join(folder, node))} bind_addr = "127.0.0.1"
    ports { http = ${http} serf_lan = ${serf} server = ${rpc} serf_wan = -1 dns = -1 grpc_tls = -1 }`;
  return { hcl, gossipAddress: `127.0.0.1:${serf}` };
}

/** Starts a server with encrypted gossip, TLS and default deny. Its key `settings/client` has all that a client needs to join. */
async function startServer(folder: string): Promise<EmbeddedAgent> {
  const nowMs = Date.now();
  const ca = await createTestCa({ nowMs: nowMs - HOUR_MS });
  const validity = { notBeforeMs: nowMs - HOUR_MS, notAfterMs: nowMs + HOUR_MS };
  const leaf = await ca.issue(ca.serviceId('server'), { ...validity, dnsNames: ['server.dc1.consul'] });
  const files = Object.entries({ ca_file: ca.rootPem, cert_file: leaf.certPem, key_file: leaf.keyPem }).map(([key, pem]) => {
    writeFileSync(join(folder, key), pem);
    return `${key} = ${JSON.stringify(join(folder, key))}`;
  });
  const encrypt = randomBytes(32).toString('base64');
  const { hcl, gossipAddress } = await placeOf('server', folder);
  const secured = `server = true bootstrap = true performance { raft_multiplier = 1 } encrypt = "${encrypt}"
    tls { internal_rpc { ${files.join(' ')} verify_server_hostname = true } }
    acl { enabled = true default_policy = "deny" tokens { initial_management = "${MANAGEMENT_TOKEN}" } }`;
  const server = await startEmbeddedAgent({ hcl: [hcl, secured] });
  onTestFinished(() => server.stop());

  const identity = { NodeIdentities: [{ NodeName: 'client', Datacenter: 'dc1' }] };
  const token = await vi.waitFor(() => call<{ readonly SecretID: string }>(server, 'PUT', 'acl/token', identity), SOON);
  const options = {
    encrypt,
    retry_join: [gossipAddress],
    acl: { enabled: true, default_policy: 'deny', tokens: { agent: token.SecretID } },
    tls: { internal_rpc: { verify_server_hostname: true } },
  };
  await call(server, 'PUT', 'kv/settings/client', { options, caPems: [ca.rootPem] } satisfies FetchedSettings);
  return server;
}

it('a client joins with the gossip key, the CA and the token from a server, and keeps them over a reload and a restart', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-source-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const server = await startServer(folder);
  const fetchSettings = vi.fn<SettingsSource['fetchSettings']>(({ nodeName }) => call(server, 'GET', `kv/settings/${nodeName}?raw`));
  const hcl = [(await placeOf('client', folder)).hcl, 'node_meta { step = "joined" }'];
  const startClient = async (): Promise<EmbeddedAgent> => {
    const started = await startEmbeddedAgent({ hcl, settingsSource: { fetchSettings } });
    onTestFinished(() => started.stop());
    return started;
  };
  // To write its metadata, the client has to find the server by gossip, verify its certificate, and send a token with node:write.
  const expectInCatalog = (step: string): Promise<void> =>
    vi.waitFor(async () => expect(await call(server, 'GET', 'catalog/node/client')).toMatchObject({ Node: { Meta: { step } } }), SOON);

  const client = await startClient();
  await expectInCatalog('joined');
  expect(statSync(join(folder, 'client', 'fetched-settings.json')).mode & 0o777).toBe(0o600);

  hcl.push('node_meta { step = "reloaded" }');
  const reload = await fetch(`${client.httpAddress}/v1/agent/reload`, { method: 'PUT', headers: { 'x-consul-token': MANAGEMENT_TOKEN } });
  expect([reload.status, reload.headers.get('x-lictor-ignored-keys')]).toEqual([200, null]);
  await expectInCatalog('reloaded');

  await client.stop();
  // Without the keyring and the known members, only the stored settings can lead the client back.
  rmSync(join(folder, 'client', 'serf'), { recursive: true });
  hcl.push('node_meta { step = "restarted" }');
  await startClient();
  await expectInCatalog('restarted');
  expect(fetchSettings).toHaveBeenCalledOnce();
}, 120_000);
