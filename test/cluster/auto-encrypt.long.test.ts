import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { buildRoot, generatePrivateKey, parseCertificate } from '@lictor/pki/internal';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { createAgentCalls } from '@lictor/server/agent-rpc';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { LICTOR, run, until } from '../support/process.ts';
import { TestCluster } from './support/cluster.ts';
import type { ClusterServer } from './support/server.ts';

/** Three servers with certificates of `lictor tls` that verify their callers, and client agents that have only the CA. */
const STEP_MS = 60_000;
const HOUR_MS = 3_600_000;

interface Leaf {
  readonly CertPEM: string;
  readonly PrivateKeyPEM: string;
}
interface Roots {
  readonly TrustDomain: string;
  readonly ActiveRootID: string;
}

let cluster: TestCluster;
let client: ClusterServer;
let late: ClusterServer;
const file = (name: string): string => join(cluster.folder, name);

beforeAll(async () => {
  cluster = await TestCluster.create({
    clients: 2,
    args: ['-retry-interval=1s', '-hcl=connect { test_ca_leaf_root_change_spread = "1s" }'],
  });
  const [first, second] = cluster.clients;
  if (first === undefined || second === undefined) throw new Error('two clients');
  [client, late] = [first, second];
  for (const what of ['ca create', 'cert create -server', 'cert create -client']) {
    const { code, stderr } = await run(LICTOR, ['tls', ...what.split(' ')], { cwd: cluster.folder });
    if (code !== 0) throw new Error(stderr);
  }
});
afterAll(async () => cluster.stop());

function serverFlags(allowTls: boolean): string[] {
  const [ca, cert, key] = ['consul-agent-ca.pem', 'dc1-server-consul-0.pem', 'dc1-server-consul-0-key.pem'].map((name) => file(name));
  return [
    `-hcl=tls { defaults { ca_file = "${ca}" cert_file = "${cert}" key_file = "${key}" verify_incoming = true verify_outgoing = true } }`,
    '-hcl=tls { internal_rpc { verify_server_hostname = true } }',
    `-hcl=auto_encrypt { allow_tls = ${allowTls} }`,
    '-hcl=connect { enabled = true ca_config { leaf_cert_ttl = "1h" } }',
  ];
}

function clientFlags(https = 0): string[] {
  return [
    `-hcl=tls { defaults { ca_file = "${file('consul-agent-ca.pem')}" verify_outgoing = true } internal_rpc { verify_server_hostname = true } }`,
    '-hcl=auto_encrypt { tls = true dns_san = ["agent.example.com"] ip_san = ["192.0.2.7"] }',
    ...(https === 0 ? [] : [`-https-port=${https}`]),
  ];
}

/** Returns the certificate that the client agent presents over HTTPS. */
function httpsCertificate(port: number, ca: readonly string[]): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const request = get({ host: '127.0.0.1', port, path: '/v1/agent/self', ca: [...ca], agent: false }, (response) => {
      const socket = response.socket as import('node:tls').TLSSocket;
      resolve(socket.getPeerCertificate().raw);
      response.destroy();
    });
    request.on('error', reject);
  });
}

function meshRoots(agent: ClusterServer): Promise<readonly string[]> {
  return agent.json<{ Roots: { RootCert: string }[] }>('/v1/connect/ca/roots').then(({ Roots }) => Roots.map(({ RootCert }) => RootCert));
}

describe('auto_encrypt', () => {
  it('is refused by servers without allow_tls, and the client agent logs why it waits and can be stopped', async () => {
    await Promise.all(cluster.servers.map((server) => server.start(...serverFlags(false))));
    await cluster.agreed();
    void client.start(...clientFlags()).catch(() => undefined);
    await until(
      async () => /AutoEncrypt\.AllowTLS must be enabled in order to use this endpoint/.test(client.output),
      'the client agent logs the reason',
      { timeoutMs: STEP_MS },
    );
    await until(
      async () => /has no certificate yet and waits for the servers to sign one/.test(client.output),
      'the client agent logs that it waits',
    );
    expect(await client.end('SIGTERM')).toBe(1);
    for (const server of cluster.servers) await server.kill();
  });

  it('lets a client agent that has only a CA join and register services', async () => {
    await Promise.all(cluster.servers.map((server) => server.start(...serverFlags(true))));
    await cluster.agreed();
    await client.start(...clientFlags(client.place.ports.grpc));
    const registered = await client.fetch('/v1/agent/service/register', { method: 'PUT', body: JSON.stringify({ Name: 'web', Port: 80 }) });
    expect(registered.status).toBe(200);
    await until(async () => {
      const found = await client.json<readonly { Node: string }[]>('/v1/catalog/service/web').catch(() => []);
      return found.some(({ Node }) => Node === client.name);
    }, 'web is in the catalog');
    const { stdout } = await client.lictor('members');
    expect(stdout).toMatch(new RegExp(`^${client.name} .* alive .* client`, 'm'));
  });

  it("issues a certificate with the agent's names and the configured lifetime", async () => {
    const shown = parseCertificate(await httpsCertificate(client.place.ports.grpc, await meshRoots(client)));
    const { TrustDomain } = await client.json<Roots>('/v1/connect/ca/roots');
    expect(shown).toMatchObject({
      uris: [`spiffe://${TrustDomain}/agent/client/dc/dc1/id/${client.name}`],
      dnsNames: ['localhost', 'agent.example.com'],
      ips: ['127.0.0.1', '::1', '192.0.2.7'],
      isCa: false,
    });
    expect(shown.notAfterMs - shown.notBeforeMs).toBe(HOUR_MS);
  });

  it('keeps no key on disk', () => {
    const kept = readFileSync(join(client.dataDir, 'node-id'), 'utf8');
    expect(kept).not.toContain('PRIVATE KEY');
    expect(client.output).not.toContain('PRIVATE KEY');
  });

  it("lets an agent's certificate call servers, but not a service's certificate of the same CA (CVE-2021-37219)", async () => {
    const leaf = await client.json<Leaf>('/v1/agent/connect/ca/leaf/web');
    writeFileSync(file('web.pem'), leaf.CertPEM);
    writeFileSync(file('web-key.pem'), leaf.PrivateKeyPEM, { mode: 0o600 });
    const options = {
      datacenter: 'dc1',
      domain: 'consul',
      verifyIncoming: true,
      verifyServerHostname: true,
      minVersion: 'TLSv1.2',
      ciphers: '',
    } as const;
    const ask = async (certFile: string, keyFile: string): Promise<string> => {
      const files = { caFile: file('consul-agent-ca.pem'), caPath: '', certFile: file(certFile), keyFile: file(keyFile) };
      const calls = createAgentCalls({ options, files }, { clock: systemClock, logger: silentLogger, metrics: silentMetrics });
      const { rpcAddress = '' } = cluster.servers[0] ?? {};
      try {
        await calls.call(rpcAddress, 'Status.Leader', {}, { token: new Secret('') });
        return 'served';
      } catch (error) {
        return LictorError.from(error).message;
      } finally {
        calls.close();
      }
    };
    expect(await ask('web.pem', 'web-key.pem')).toMatch(/certificate belongs to the mesh, but not to a client agent of dc1/);
    expect(await ask('dc1-client-consul-0.pem', 'dc1-client-consul-0-key.pem')).toBe('served');
  });

  it('renews the certificate after a CA rotation, and uses it for HTTPS and calls to servers', async () => {
    const { TrustDomain, ActiveRootID } = await client.json<Roots>('/v1/connect/ca/roots');
    const before = await httpsCertificate(client.place.ports.grpc, await meshRoots(client));
    const key = await generatePrivateKey();
    const nowMs = systemClock.now() - 60_000;
    const RootCert = buildRoot({
      key,
      serial: 99,
      commonName: 'next root',
      clusterId: TrustDomain.replace(/\.consul$/, ''),
      notBeforeMs: nowMs,
      notAfterMs: nowMs + 10 * 365 * 24 * HOUR_MS,
    });
    const config = { Provider: 'consul', Config: { PrivateKey: key.pem.reveal(), RootCert, LeafCertTTL: '1h' } };
    const response = await client.fetch('/v1/connect/ca/configuration', { method: 'PUT', body: JSON.stringify(config) });
    expect([response.status, await response.text()]).toEqual([200, expect.anything()]);
    await until(
      async () => {
        const roots = await meshRoots(client);
        return !(await httpsCertificate(client.place.ports.grpc, roots)).equals(before);
      },
      'the client has another certificate',
      { timeoutMs: STEP_MS },
    );
    expect((await client.json<Roots>('/v1/connect/ca/roots')).ActiveRootID).not.toBe(ActiveRootID);
    // Stopping each server in turn makes the client agent connect again, with the new certificate.
    for (const server of cluster.servers) {
      await server.kill();
      await server.start(...serverFlags(true));
      await cluster.agreed();
      await until(async () => (await client.fetch('/v1/kv/x?keys')).status === 404, `the client is served without ${server.name}`);
    }
  });

  it('lets a client agent wait for servers that start later', async () => {
    for (const server of cluster.servers) await server.kill();
    const started = late.start(...clientFlags());
    await until(async () => /No servers successfully responded to the auto-encrypt request/.test(late.output), 'it waits');
    await Promise.all(cluster.servers.map((server) => server.start(...serverFlags(true))));
    await started;
    expect(await until(async () => (await late.fetch('/v1/kv/x?keys')).status === 404, 'it is served')).toBe(true);
  });

  it('takes a corrected token while it waits, and then reloads for a SIGHUP of that time', async () => {
    const guarded = await TestCluster.create({ servers: 1, clients: 1, args: ['-hcl=acl { enabled = true default_policy = "deny" }'] });
    onTestFinished(() => guarded.stop());
    const waiting = guarded.clients[0]!;
    await guarded.servers[0]!.start(...serverFlags(true), '-hcl=acl { tokens { initial_management = "right" } }');
    writeFileSync(file('token'), 'wrong');
    const started = waiting.start(...clientFlags(), `-hcl=acl { tokens { agent = { file = "${file('token')}" } } }`);
    await until(async () => waiting.output.includes('has no certificate yet'), 'it waits');
    process.kill(waiting.pid!, 'SIGHUP');
    await until(async () => waiting.output.includes('hangup'), 'it has the signal');
    writeFileSync(file('token'), 'right');
    await started;
    expect(await until(async () => waiting.output.includes('Reloading configuration'), 'it reloads')).toBe(true);
  });
});
