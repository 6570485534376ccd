import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentCa, createAgentCa } from '@lictor/server/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { freePorts, type TestProcess } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { sharedCaFlag } from '../traffic/support/datacenters.ts';
import { PROXIES, TestMesh } from '../traffic/support/mesh.ts';

const SETTINGS = `-hcl=
  primary_datacenter = "dc1"
  primary_gateways_interval = "500ms"
  connect { enable_mesh_gateway_wan_federation = true }
  performance { rpc_hold_timeout = "1s" raft_multiplier = 1 }
  gossip_wan { probe_interval = "500ms" probe_timeout = "300ms" gossip_interval = "100ms" suspicion_mult = 3 }
  tls { internal_rpc {
    ca_file = "ca.pem" cert_file = "cert.pem" key_file = "key.pem"
    verify_incoming = true verify_outgoing = true verify_server_hostname = true
  } }`;
const SERVER = ['-server', '-data-dir=data', '-bind=127.0.0.1', SETTINGS];
const ALIVE = 1;

async function createServer(ca: AgentCa, datacenter: string): Promise<TestAgent> {
  const agent = await TestAgent.create();
  const { certPem, keyPem } = await ca.material(`server.${datacenter}.consul`);
  for (const [name, pem] of Object.entries({ ca: ca.pem, cert: certPem, key: keyPem.reveal() })) {
    writeFileSync(join(agent.folder, `${name}.pem`), pem, { mode: 0o600 });
  }
  return agent;
}

async function startGateway(mesh: TestMesh, Port?: number): Promise<TestProcess> {
  return (await mesh.gateway('mesh-gateway', { Meta: { 'consul-wan-federation': '1' }, ...(Port && { Port }) })).process;
}

const reaches = ({ agent }: TestMesh, datacenter: string): Promise<boolean> =>
  agent.json<boolean>(`/v1/kv/greeting?dc=${datacenter}`, { method: 'PUT', body: 'hello' }).catch(() => false);

async function livingMembers({ agent }: TestMesh): Promise<string[]> {
  const members = await agent.json<{ Name: string; Status: number }[]>('/v1/agent/members?wan=1');
  return members.flatMap(({ Name, Status }) => (Status === ALIVE ? Name : [])).sort();
}

describe.each(PROXIES)('WAN federation through %s mesh gateways', (kind) => {
  let dc1: TestMesh;
  let dc2: TestMesh;
  let ca: AgentCa;
  let meshCa: string;
  let primaryPort: number | undefined;
  let gateways: TestProcess[] = [];

  const startServers = () => {
    const common = [...SERVER, '-bootstrap', meshCa];
    // One secondary discovers the primary's gateway, and the other has its address.
    const gateway = `${kind === 'built-in' ? 'exec=echo ' : ''}127.0.0.1:${primaryPort}`;
    return Promise.all([
      dc1.agent.start(...common, '-node=One'),
      dc2.agent.start(...common, '-node=two', '-datacenter=dc2', `-primary-gateway=${gateway}`),
    ]);
  };
  const paths = () => Promise.all([reaches(dc1, 'dc2'), reaches(dc2, 'dc1')]);
  const stopGateways = () => Promise.all(gateways.map((gateway) => gateway.stop('SIGKILL')));

  beforeAll(async () => {
    ca = await createAgentCa();
    meshCa = await sharedCaFlag();
    [primaryPort] = await freePorts(1);
    dc1 = new TestMesh(await createServer(ca, 'dc1'), kind);
    dc2 = new TestMesh(await createServer(ca, 'dc2'), kind);
    await startServers();
  });
  afterAll(async () => {
    // A gateway would wait out its drain time, because servers keep their connections open.
    await stopGateways();
    await Promise.all([dc1.stop(), dc2.stop()]);
  });

  it('refuses a direct join', async () => {
    await expect(dc2.put(`/v1/agent/join/127.0.0.1:${dc1.agent.ports['serf-wan']}?wan=true`)).rejects.toThrow('WAN join is disabled');
  });

  it('case-wanfed-gw: the secondary reaches the primary before it has a gateway, and is reached once it has one', async () => {
    const primary = await startGateway(dc1, primaryPort);
    await expect.poll(paths).toEqual([false, true]);
    gateways = [primary, await startGateway(dc2)];
    await expect.poll(paths).toEqual([true, true]);
    for (const mesh of [dc1, dc2]) await expect.poll(() => livingMembers(mesh)).toEqual(['One.dc1', 'two.dc2']);
  });

  it('carries gossip packets, whose round trips give the coordinates', async () => {
    const counts = async () =>
      (await dc1.agent.json<{ Coordinates: unknown[] }[]>('/v1/coordinate/datacenters')).map(({ Coordinates }) => Coordinates.length);
    await expect.poll(counts).toEqual([1, 1]);
  });

  it('carries the calls of services through the same gateways', async () => {
    await dc2.write(
      { Kind: 'service-defaults', Name: 'api', MeshGateway: { Mode: 'local' } },
      { Kind: 'service-resolver', Name: 'api', Redirect: { Datacenter: 'dc1' } },
    );
    const [ports] = await Promise.all([dc2.caller('api'), dc1.service('api')]);
    await expect.poll(() => ask(ports.api)).toMatchObject({ app: 'api' });
  });

  it('has no path for calls or gossip without the gateways', async () => {
    await stopGateways();
    expect(await paths()).toEqual([false, false]);
    await expect.poll(() => Promise.all([dc1, dc2].map(livingMembers))).toEqual([['One.dc1'], ['two.dc2']]);
  });

  it("recovers when the secondary's gateway comes back at another address", async () => {
    gateways = await Promise.all([startGateway(dc1, primaryPort), startGateway(dc2)]);
    await expect.poll(paths).toEqual([true, true]);
  });

  it('recovers when everything restarts', async () => {
    await Promise.all([stopGateways(), ...[dc1, dc2].map(({ agent }) => agent.process.stop('SIGKILL'))]);
    await startServers();
    gateways = await Promise.all([dc1.run('mesh-gateway'), dc2.run('mesh-gateway')]);
    await expect.poll(paths).toEqual([true, true]);
  });

  it('connects two secondaries, one of which has two servers', async () => {
    const [first, second] = [new TestMesh(await createServer(ca, 'dc3'), kind), new TestMesh(await createServer(ca, 'dc3'), kind)];
    for (const mesh of [first, second]) onTestFinished(() => mesh.stop());
    const common = [...SERVER, '-datacenter=dc3', `-primary-gateway=127.0.0.1:${primaryPort}`];
    await first.agent.start(...common, '-node=a', '-bootstrap');
    const gateway = await startGateway(first);
    onTestFinished(async () => void (await gateway.stop('SIGKILL')));
    await second.agent.start(...common, '-node=b', `-retry-join=127.0.0.1:${first.agent.ports['serf-lan']}`);
    await expect.poll(() => livingMembers(dc2)).toEqual(['One.dc1', 'a.dc3', 'b.dc3', 'two.dc2']);
    await expect.poll(() => Promise.all([reaches(second, 'dc2'), reaches(dc2, 'dc3')])).toEqual([true, true]);
  });

  it("follows the primary's gateway to an address that is not in primary_gateways", async () => {
    await gateways[0]!.stop('SIGKILL');
    gateways[0] = await startGateway(dc1);
    await expect.poll(paths).toEqual([true, true]);
  });
});
