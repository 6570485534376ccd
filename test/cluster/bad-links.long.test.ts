import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock, systemRandom } from '@lictor/base/system';
import { type AgentTls, createAgentTlsIssuer } from '@lictor/testing';
import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { TestCluster } from './support/cluster.ts';
import { readKey, writeKey } from './support/operator.ts';
import { canRelay, createRelay } from './support/relay.ts';
import type { ClusterServer } from './support/server.ts';

/** Faults between agents are logged with the peer's name, and agents recover when the cause is gone. */
const STEP_MS = 120_000;
const RETRY = ['-retry-interval=1s'];
/** The issuer makes certificates valid from this long before the present time. */
const ISSUER_SKEW_MS = 3_600_000;

let cluster: TestCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

describe('a client agent', () => {
  it('that finds no server logs which addresses it tried, serves its local API, and joins when servers start', async () => {
    const { client, servers } = await create({ servers: 1 });
    await client.start();
    await put(client, '/v1/agent/service/register', { Name: 'early', Port: 7000 });
    const refused = await client.fetch('/v1/kv/k');
    expect([refused.status, await refused.text()]).toEqual([500, 'No known Consul servers']);
    const [server] = servers;
    await until(
      async () => client.output.includes(server?.joinAddress ?? '-') && /retry/i.test(client.output),
      'it logs which addresses it tried',
    );
    await server?.start();
    await until(async () => (await client.json<unknown[]>('/v1/catalog/service/early')).length === 1, 'its service is in the catalog', {
      retryErrors: true,
    });
  });

  it('whose certificate is not valid yet logs that, and joins when it becomes valid', async () => {
    const folder = await create({ servers: 1 });
    const { client, servers } = folder;
    let aheadMs = 0;
    const clock = { ...systemClock, now: () => systemClock.now() + aheadMs };
    const issuer = await createAgentTlsIssuer({ clock, random: systemRandom });
    await servers[0]?.start(...tlsFlags(servers[0], await issuer.server()));
    const validInMs = 20_000;
    aheadMs = ISSUER_SKEW_MS + validInMs;
    await client.start(...tlsFlags(client, await issuer.client(client.name)));
    await until(async () => /certificate of this agent is not yet valid/.test(client.output), 'it says why');
    await until(
      async () =>
        client.output
          .split('\n')
          .some((line) => line.includes('cannot connect to a server') && line.includes(servers[0]?.rpcAddress ?? '-')),
      'it says which server it cannot call',
    );
    expect(
      await until(
        () =>
          writeKey(client, 'k', 'v').then(
            () => true,
            () => false,
          ),
        'it writes',
        { timeoutMs: STEP_MS },
      ),
    ).toBe(true);
  });

  it.skipIf(!canRelay())('whose connection to a server hangs calls another one, and logs which server it was', async () => {
    const { client, servers, network } = await create({ servers: 3 });
    await cluster?.start();
    await client.start();
    await until(
      () =>
        writeKey(client, 'k', 'v').then(
          () => true,
          () => false,
        ),
      'it writes',
    );
    for (const server of servers) await expect.poll(() => readKey(server, 'k', 'stale')).toBe('v');
    for (const server of servers) {
      const before = client.output.length;
      network.cut(client.number, server.number);
      network.cut(server.number, client.number);
      // Each server is cut off in turn, so that the one in use is among them. Gossip still reaches all three through the others.
      expect(await client.fetch('/v1/kv/k?raw&stale', { signal: AbortSignal.timeout(40_000) }).then((response) => response.text())).toBe(
        'v',
      );
      const lost = client.output.slice(before).match(/lost the connection to a server.*/)?.[0];
      if (lost !== undefined) expect(lost).toContain(server.rpcAddress);
      network.heal();
    }
    expect(client.output).toContain('lost the connection to a server');
    expect(await readKey(client, 'k')).toBe('v');
  });

  it.skipIf(!canRelay())(
    'that is unreachable at its advertised address logs that, and is a member again when it is reachable',
    async () => {
      const { client, servers, network } = await create({ servers: 1 });
      const [server] = servers;
      if (server === undefined) return expect.unreachable();
      await server.start();
      network.shut?.(client.number);
      await client.start();
      const status = async (): Promise<string | undefined> =>
        new RegExp(`^${client.name} .* (alive|failed) `, 'm').exec((await server.lictor('members')).stdout)?.[1];
      await until(async () => /others do not reach its advertised address/.test(client.output), 'it says so', { timeoutMs: STEP_MS });
      network.heal();
      await until(async () => (await status()) === 'alive', 'it is there', { timeoutMs: STEP_MS });
      await until(async () => (await client.json<unknown[]>(`/v1/health/node/${client.name}`)).length > 0, 'its node is in the catalog', {
        retryErrors: true,
        timeoutMs: STEP_MS,
      });
    },
  );
});

async function create({ servers }: { readonly servers: number }) {
  const network = canRelay() ? await createRelay(servers + 1) : undefined;
  cluster = await TestCluster.create({ servers, clients: 1, args: RETRY, ...(network && { network }) });
  const [client] = cluster.clients;
  if (client === undefined) throw new Error('one client');
  return { client, servers: cluster.servers, network: cluster.network };
}

function tlsFlags(agent: ClusterServer, tls: AgentTls): string[] {
  const file = (name: string, text: string): string => {
    const path = join(agent.folder, name);
    writeFileSync(path, text, { mode: 0o600 });
    return JSON.stringify(path);
  };
  const files = `ca_file = ${file('ca.pem', tls.caPem)} cert_file = ${file('cert.pem', tls.certPem)} key_file = ${file('key.pem', tls.keyPem)}`;
  return [`-hcl=tls { internal_rpc { ${files} verify_incoming = true verify_outgoing = true } }`];
}

async function put(agent: ClusterServer, path: string, body: unknown): Promise<void> {
  const response = await agent.fetch(path, { method: 'PUT', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${agent.name} PUT ${path}: ${response.status} ${await response.text()}`);
}
