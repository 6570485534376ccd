import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createLoopback } from '../cluster/support/loopback.ts';
import { ClusterServer } from '../cluster/support/server.ts';
import { until } from '../support/process.ts';

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

const MANAGEMENT = randomUUID();
const headers = { 'X-Consul-Token': MANAGEMENT };
const put = (body: object): RequestInit => ({ method: 'PUT', headers, body: JSON.stringify(body) });

function createToken(server: ClusterServer, fields: object = {}): Promise<Token> {
  return server.json('/v1/acl/token', put({ Policies: [{ Name: 'reader' }], ...fields }));
}

/** The statuses of a request that the server decides, and of one that the agent decides from its cache. */
async function statuses(server: ClusterServer, { SecretID }: Token): Promise<string> {
  const paths = ['/v1/operator/raft/configuration', '/v1/agent/self'];
  const responses = await Promise.all(paths.map((path) => server.fetch(path, { headers: { 'X-Consul-Token': SecretID } })));
  await Promise.all(responses.map((response) => response.text()));
  return responses.map(({ status }) => status).join(' ');
}

describe('ACLs in a primary datacenter, one that replicates tokens, and one that does not', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-acl-'));
  let primary: ClusterServer;
  let replicating: ClusterServer;
  let asking: ClusterServer;
  const all = (): ClusterServer[] => [primary, replicating, asking];
  const everywhere = (token: Token): Promise<string[]> => Promise.all(all().map((server) => statuses(server, token)));

  beforeAll(async () => {
    const network = await createLoopback(3);
    const { host, ports } = network.placeOf(0);
    const server = (at: number, acl: string): ClusterServer =>
      new ClusterServer(at, network.placeOf(at), join(folder, `s${at + 1}`), [
        '-server',
        '-bootstrap',
        `-datacenter=dc${at + 1}`,
        ...(at === 0 ? [] : [`-retry-join-wan=${host}:${ports['serf-wan']}`]),
        '-hcl=primary_datacenter = "dc1"',
        `-hcl=acl { enabled = true default_policy = "deny" ${acl} }`,
        '-hcl=performance { raft_multiplier = 1 rpc_hold_timeout = "2s" }',
      ]);
    primary = server(0, `tokens { initial_management = "${MANAGEMENT}" }`);
    replicating = server(1, 'enable_token_replication = true enable_token_persistence = true');
    asking = server(2, `down_policy = "deny" token_ttl = "2s" tokens { replication = "${MANAGEMENT}" }`);
    await primary.start();
    await Promise.all([replicating.start(), asking.start()]);
    for (const each of all())
      await until(async () => (await each.fetch('/v1/acl/policies', { headers })).ok, `${each.name} reaches the primary`);
  });
  afterAll(async () => {
    await Promise.all(all().map((each) => each.kill()));
    rmSync(folder, { recursive: true, force: true });
  });

  it('begin to replicate when the agent gets its token', async () => {
    const status = () => replicating.json<{ ReplicatedTokenIndex: number; LastErrorMessage: string }>('/v1/acl/replication');
    await until(async () => (await status()).LastErrorMessage.includes('no replication token'), 'the status names the cause');
    const report = await replicating.fetch('/v1/agent/lictor/doctor', { headers });
    expect(await report.text()).toMatch(/The replication of ACLs from [^"]*no replication token/);
    expect((await replicating.fetch('/v1/agent/token/replication', put({ Token: MANAGEMENT }))).status).toBe(200);
    await until(async () => (await status()).ReplicatedTokenIndex > 0, 'replication has begun');
    await replicating.json('/v1/acl/policy', put({ Name: 'reader', Rules: 'operator = "read"\nagent_prefix "" { policy = "read" }' }));
    expect(await replicating.json('/v1/acl/policy/name/reader', { headers })).toMatchObject({ Name: 'reader' });
  });

  it('CVE-2020-12797: accept a new token everywhere, and a deleted one nowhere', async () => {
    const token = await createToken(asking);
    expect(await everywhere(token)).toEqual(['200 200', '200 200', '200 200']);
    await primary.json(`/v1/acl/token/${token.AccessorID}`, { method: 'DELETE', headers });
    await until(async () => (await everywhere(token)).every((each) => each === '403 403'), 'the token is refused');
  });

  it('CVE-2020-13170: accept a local token only where it was created', async () => {
    expect(await everywhere(await createToken(primary, { Local: true }))).toEqual(['200 200', '403 403', '403 403']);
    expect(await everywhere(await createToken(replicating, { Local: true }))).toEqual(['403 403', '200 200', '403 403']);
  });

  it('forward a call without its local token, and with its global one', async () => {
    const readIn = async (from: ClusterServer, datacenter: string, Local: boolean): Promise<string> => {
      const own = { 'X-Consul-Token': (await createToken(from, { Local })).SecretID };
      return (await from.fetch(`/v1/operator/raft/configuration?dc=${datacenter}`, { headers: own })).text();
    };
    expect(await readIn(primary, 'dc2', true)).toContain('anonymous token');
    expect(await readIn(replicating, 'dc1', true)).toContain('anonymous token');
    expect(await readIn(replicating, 'dc1', false)).toContain('"Servers"');
  });

  it('go by the stored copies, or by the down policy, without the primary', async () => {
    const token = await createToken(replicating);
    expect(await statuses(asking, token)).toBe('200 200');
    await Promise.all([primary.kill(), replicating.kill()]);
    await replicating.start();
    await until(async () => (await statuses(replicating, token)) === '200 200', 'the copy works after a restart');
    await until(async () => (await statuses(asking, token)) === '403 403', 'the down policy denies');
    await primary.start();
    await until(async () => (await statuses(asking, token)) === '200 200', 'the primary answers again');
  });
});
