import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createLoopback } from '../cluster/support/loopback.ts';
import { ClusterServer } from '../cluster/support/server.ts';
import { LICTOR, TestProcess, until } from '../support/process.ts';

const MANAGEMENT = randomUUID();
const TOKEN = `-token=${MANAGEMENT}`;
const headers = { 'X-Consul-Token': MANAGEMENT };
const STATES = '/v1/internal/federation-states';

const get = <T>(server: ClusterServer, path: string): Promise<T> => server.json<T>(path, { headers });
const put = <T>(server: ClusterServer, path: string, body: object): Promise<T> =>
  server.json<T>(path, { method: 'PUT', headers, body: JSON.stringify(body) });
const defaults = (Name: string): object => ({ Kind: 'service-defaults', Name, Protocol: 'http' });

async function namesOf(server: ClusterServer, kind: string): Promise<string[]> {
  return (await get<{ Name: string }[]>(server, `/v1/config/${kind}`)).map(({ Name }) => Name);
}

/** Blocks past each answer until one has a gateway, because the first writes of a new cluster can end a query too. */
async function statesWithGateway(server: ClusterServer, previous: Response): Promise<unknown> {
  const response = await server.fetch(`${STATES}?index=${previous.headers.get('x-consul-index')}`, { headers });
  const text = await response.text();
  return text.includes('MeshGateways') ? JSON.parse(text) : statesWithGateway(server, response);
}

describe('two federated datacenters', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-federation-'));
  let primary: ClusterServer;
  let secondary: ClusterServer;

  const isJoined = async (): Promise<boolean> =>
    (await secondary.fetch('/v1/config/mesh?dc=dc1', { headers })).ok && (await primary.fetch('/v1/operator/usage?dc=dc2', { headers })).ok;

  beforeAll(async () => {
    const network = await createLoopback(2);
    const { host, ports } = network.placeOf(0);
    const server = (at: number, token: string, ...flags: readonly string[]): ClusterServer =>
      new ClusterServer(at, network.placeOf(at), join(folder, `s${at + 1}`), [
        '-server',
        '-bootstrap',
        `-datacenter=dc${at + 1}`,
        '-hcl=primary_datacenter = "dc1" disable_remote_exec = false performance { raft_multiplier = 1 }',
        `-hcl=acl { enabled = true default_policy = "deny" enable_token_replication = true tokens { agent = "${MANAGEMENT}" ${token} = "${MANAGEMENT}" } }`,
        ...flags,
      ]);
    primary = server(0, 'initial_management');
    secondary = server(1, 'replication', `-retry-join-wan=${host}:${ports['serf-wan']}`);
    await primary.start();
    await secondary.start();
    await until(isJoined, 'the datacenters reach each other');
  });
  afterAll(async () => {
    await Promise.all([primary.kill(), secondary.kill()]);
    rmSync(folder, { recursive: true, force: true });
  });

  it('have federation states, which block until a gateway changes in either', async () => {
    const empty = await primary.fetch(STATES, { headers });
    expect(await empty.json()).toMatchObject([{ Datacenter: 'dc1' }, { Datacenter: 'dc2' }]);
    const blocked = statesWithGateway(primary, empty);
    await put(secondary, '/v1/catalog/register', {
      Node: 'edge',
      Address: '127.0.0.1',
      Service: { Kind: 'mesh-gateway', Service: 'gate', Port: 1 },
    });
    const gateway = { Node: { Node: 'edge' }, Service: { Kind: 'mesh-gateway', Service: 'gate' } };
    expect(await blocked).toMatchObject([{ Datacenter: 'dc1' }, { Datacenter: 'dc2', MeshGateways: [gateway] }]);
    expect(await get(primary, '/v1/internal/federation-state/dc2')).toMatchObject({
      State: { MeshGateways: [gateway] },
      KnownLeader: true,
    });
    expect(await get(primary, `${STATES}/mesh-gateways`)).toMatchObject({ dc2: [gateway] });
    expect(await primary.json(`${STATES}/mesh-gateways`)).toEqual({});
    expect((await primary.fetch(STATES)).status).toBe(403);
    expect((await primary.fetch('/v1/internal/federation-state/dc3', { headers })).status).toBe(404);
  });

  it('are counted together by operator usage', async () => {
    const { stdout } = await secondary.lictor('operator', 'usage', 'instances', '-all-datacenters', '-connect', TOKEN);
    expect(stdout).toMatch(/^dc1 +mesh-gateway +0\n[^]*^dc2 +mesh-gateway +1\n[^]*^Total +1\n$/m);
  });

  it('let exec reach the other one', async () => {
    await until(async () => (await get<unknown[]>(secondary, '/v1/health/service/consul?passing')).length > 0, 'dc2 lists its server');
    const exec = new TestProcess(LICTOR, ['exec', `-http-addr=${primary.httpAddress}`, '-datacenter=dc2', '-wait=10m', TOKEN, 'echo far']);
    await exec.waitFor(/s2: far[^]*s2: finished with exit code 0/);
    expect(await exec.stop('SIGINT')).toBe(1);
    expect(await get(secondary, '/v1/session/list')).toEqual([]);
  });

  it('share config entries only with config_entries.replicate, and never intentions or the CA', async () => {
    const deny = (Name: string): object => ({ Kind: 'service-intentions', Name, Sources: [{ Name: 'app', Action: 'deny' }] });
    await put(primary, '/v1/config-batch', [{ Kind: 'service-router', Name: 'web' }, defaults('web'), deny('web')]);
    await put(secondary, '/v1/config-batch', [defaults('own'), deny('own')]);
    expect(await get(secondary, '/v1/config-replication')).toMatchObject({ Enabled: false });
    expect([await namesOf(primary, 'service-defaults'), await namesOf(secondary, 'service-defaults')]).toEqual([['web'], ['own']]);

    await secondary.kill();
    await secondary.start(
      '-hcl=config_entries { replicate = true } telemetry { prometheus_retention_time = "1h" disable_hostname = true }',
    );
    await expect.poll(() => namesOf(secondary, 'service-defaults')).toEqual(['web']);
    await put(secondary, '/v1/config', defaults('api'));
    expect(await namesOf(primary, 'service-defaults')).toEqual(['api', 'web']);
    await expect.poll(() => namesOf(secondary, 'service-defaults')).toEqual(['api', 'web']);
    expect([await namesOf(secondary, 'service-router'), await namesOf(secondary, 'service-intentions')]).toEqual([['web'], ['own']]);
    expect(secondary.output).toContain('deleted a config entry that the primary datacenter lacks: kind=service-defaults name=own');
    expect(await get(secondary, '/v1/config-replication')).toMatchObject({ Enabled: true, Running: true, SourceDatacenter: 'dc1' });
    const metrics = await (await secondary.fetch('/v1/agent/metrics?format=prometheus', { headers })).text();
    expect(metrics).toMatch(/^consul_leader_replication_config_entries_status 1$/m);
    const [first, second] = await Promise.all(
      [primary, secondary].map((each) => get<{ ActiveRootID: string }>(each, '/v1/connect/ca/roots')),
    );
    expect(second?.ActiveRootID).not.toBe(first?.ActiveRootID);
  });
});
