import { Resolver } from 'node:dns/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { freePorts, until } from '../support/process.ts';
import { STEADY_TIMING } from './support/cluster.ts';

const SOON = { timeout: 60_000, interval: 200 };

describe('a cluster of three servers with a peer', () => {
  let east: TestAgent[];
  let west: TestAgent;

  const register = (Address: string) =>
    east[0]!.json('/v1/catalog/register', {
      method: 'PUT',
      body: JSON.stringify({ Node: 'n1', Address, Service: { Service: 'api', Port: 80 } }),
    });
  const dns = new Resolver();

  beforeAll(async () => {
    east = [await TestAgent.create(), await TestAgent.create(), await TestAgent.create()];
    west = await TestAgent.create();
    const ports = await freePorts(3);
    const flags = ['-server', '-bootstrap-expect=3', '-bind=127.0.0.1', '-data-dir=data', STEADY_TIMING];
    const joins = east.map((server) => `-retry-join=127.0.0.1:${server.ports['serf-lan']}`);
    await Promise.all(east.map((server, at) => server.start(...flags, ...joins, `-node=s${at}`, `-grpc-tls-port=${ports[at]}`)));
    await west.start('-dev');
    dns.setServers([`127.0.0.1:${west.ports.dns}`]);
    await until(async () => (await east[0]!.json<object[]>('/v1/catalog/service/consul')).length === 3, 'all servers are in the catalog');
  });
  afterAll(() => Promise.all([...east, west].map((agent) => agent.stop())));

  it('is peered by the commands, and its exports are in DNS', async () => {
    await register('127.0.3.1');
    const token = (await east[0]!.lictor('peering', 'generate-token', '-name=west')).stdout.trim();
    expect(await west.lictor('peering', 'establish', '-name=east', `-peering-token=${token}`, '-meta=a=b')).toMatchObject({
      code: 0,
      stderr: '',
    });
    await east[0]!.lictor('services', 'export', '-name=api', '-consumer-peers=west');
    await expect
      .poll(() => dns.resolveSrv('api.service.east.peer.consul'), SOON)
      .toMatchObject([{ name: 'n1.node.east.peer.consul', port: 80 }]);
    expect(await dns.resolve4('n1.node.east.peer.consul')).toEqual(['127.0.3.1']);
    expect((await west.lictor('peering', 'list')).stdout).toMatch(/east +ACTIVE +1 +0 +a=b/);
    expect((await west.lictor('peering', 'read', '-name=east')).stdout).toMatch(/Last Heartbeat: +\d{4}-/);
    expect((await east[0]!.lictor('peering', 'exported-services', '-name=west')).stdout).toBe('api\n');
    expect((await east[0]!.lictor('services', 'exported-services', '-filter=west in Consumers.Peers')).stdout).toMatch(/api +west/);
  });

  it('goes on exporting after its leader is killed', async () => {
    const address = await east[0]!.json<string>('/v1/status/leader');
    const leader = east.find(({ ports }) => address.endsWith(`:${ports.server}`))!;
    east = [...east.filter((server) => server !== leader), leader];
    await leader.process.stop('SIGKILL');
    await expect.poll(() => register('127.0.3.2'), SOON).toBe(true);
    await expect.poll(() => dns.resolve4('api.service.east.peer.consul'), SOON).toEqual(['127.0.3.2']);
    await west.lictor('peering', 'delete', '-name=east');
    await expect.poll(() => east[0]!.json('/v1/peering/west'), SOON).toMatchObject({ State: 'TERMINATED' });
  });
});
