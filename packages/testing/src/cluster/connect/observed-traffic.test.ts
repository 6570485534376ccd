import { connect, createServer } from 'node:net';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules, startAclCluster } from '../acl/testing/harness.ts';
import type { TestAgent } from '../test-agent.ts';
import { closed, echoes, get, listen, onlyPaths, startPrograms, trafficOf } from './testing/harness.ts';

const edgeFrom = (Source: string, fields: object = {}) => ({ Source, Destination: 'api', Allowed: 1, ...fields });

describe('observed traffic', () => {
  it('comes from a sidecar to every agent within two seconds, and follows a connection until it is revoked', async () => {
    const { cluster, agent, createToken } = await startAclCluster({ servers: 3 });
    const intend = (Action: 'allow' | 'deny') =>
      agent.client.connect.upsertIntention({ SourceName: 'web', DestinationName: 'api', Action });
    const tokenOf = async (ServiceName: string) => (await createToken(READ_NODES, { ServiceIdentities: [{ ServiceName }] })).secret;
    await intend('allow');
    const port = await listen(createServer((socket) => socket.on('error', () => undefined).pipe(socket)));
    await agent.addService({ name: 'api', port, token: await tokenOf('api') });
    await expect.poll(async () => (await agent.client.health.connect('api', { passingOnly: true })).value).toHaveLength(1);
    const web = await agent.addService({ name: 'web', port, upstreams: ['api'], token: await tokenOf('web') });
    await cluster.clock.advance(1000);
    const socket = connect(web.upstreamPort('api'), '127.0.0.1');
    expect(await echoes(socket)).toBe(true);
    const everywhere = (untilMs: number) => async () => {
      if (cluster.clock.now() < untilMs) await cluster.clock.advance(50);
      return Promise.all([agent, ...cluster.servers].map(async (each) => (await ownTraffic(each)).Edges[0]));
    };
    await expect
      .poll(everywhere(cluster.clock.now() + 2000))
      .toMatchObject(Array.from({ length: 4 }, () => edgeFrom('web', { Protocol: 'tcp' })));
    const { Instances } = (await agent.client.connect.traffic({ destination: 'api', instances: true })).value;
    const [sidecar] = (await agent.client.health.connect('api')).value;
    expect(Instances).toMatchObject([{ Node: sidecar?.Node.Node, ID: sidecar?.Service.ID, Calls: 1 }]);

    const isClosed = closed(socket);
    await intend('deny');
    const revoked = edgeFrom('web', { Denied: 1, LastOutcome: 'denied', LastDenial: { Rule: 'api/web' } });
    await expect.poll(everywhere(cluster.clock.now() + 2000)).toMatchObject(Array.from({ length: 4 }, () => revoked));
    await isClosed;
  });

  it('survives the restart of each server, the leader included', async () => {
    const { cluster, agent, manage } = await startAclCluster({ servers: 3, clock: 'system' });
    await manage('POST agent/lictor/traffic', { Edges: [edgeFrom('web')] }, agent);
    const beforeMs = Date.now();
    const expectKnown = (at: TestAgent) =>
      expect
        .poll(() => ownTraffic(at).then(({ Edges, Since }) => [Edges[0]?.Source, Date.parse(Since) <= beforeMs]))
        .toEqual(['web', true]);
    await Promise.all(cluster.servers.map(expectKnown));
    for (const server of cluster.servers) {
      await server.kill();
      await server.start();
      // Until a server has caught up, the leader answers its stale reads, and the test would go on before the server has its copy.
      await expect
        .poll(async () => appliedIndexOf(await cluster.leader()).then(async (index) => (await appliedIndexOf(server)) >= index))
        .toBe(true);
      await expectKnown(server);
    }
    await expectKnown(await cluster.leader());
  });

  it('has the requests, errors and denials of a program', async () => {
    const { cluster, web, api, serve, intend } = await startPrograms('http');
    await intend(onlyPaths('/200', '/500'));
    await serve(api.createServer((request, response) => response.writeHead(Number(request.url?.slice(1))).end()));
    for (const status of ['200', '200', '500', '403']) expect(await get(web, `/${status}`)).toContain(status);
    const counts = { Protocol: 'http', Allowed: 3, Errors: 1, Denied: 1, LatencyMs: {}, LastDenial: { Rule: 'api/web' } };
    await expect.poll(trafficOf(cluster)).toMatchObject([edgeFrom('web', counts)]);

    const { connect: mesh, health } = cluster.agent.client;
    const [program] = (await health.connect('api')).value;
    const { Instances } = (await mesh.traffic({ destination: 'api', instances: true })).value;
    expect(Instances).toMatchObject([{ Node: program?.Node.Node, ID: program?.Service.ID, Calls: 3, Errors: 1 }]);
  });

  it('shows a token the instances of the nodes, and the calls of the callers, that it may read', async () => {
    const { cluster, agent, manage, createToken } = await startAclCluster({ clients: 0 });
    const Instance = { Node: 'another', ID: 'api-1' };
    await manage('POST agent/lictor/traffic', { Edges: [edgeFrom('web', { Instance }), edgeFrom('shop', { Instance })] }, agent);
    await expect.poll(trafficOf(cluster)).toHaveLength(2);
    const seenWith = async (rules: string) => {
      const { secret } = await createToken(rules);
      return (await agent.client.connect.traffic({ destination: 'api', instances: true, token: new Secret(secret) })).value.Instances;
    };
    const calls = (Calls: number) => ({ Calls, Errors: 0, Latency: [] });
    expect(await seenWith(`${READ_NODES} ${serviceRules('read', 'web', 'api')}`)).toEqual([{ Node: agent.name, ID: 'api-1', ...calls(1) }]);
    expect(await seenWith(serviceRules('read', 'web', 'shop', 'api'))).toEqual([calls(2)]);
    expect(await seenWith(`${READ_NODES} ${serviceRules('read', 'web')}`)).toBeUndefined();
  });

  it("keeps the edge of a program's connection that is older than the window", async () => {
    const { cluster, web, api, serve } = await startPrograms();
    await serve(api.createTlsServer((socket) => socket.pipe(socket)));
    expect(await echoes(await web.connect('api'))).toBe(true);
    await expect.poll(trafficOf(cluster)).toHaveLength(1);
    await cluster.clock.advance(65_000);
    await expect.poll(trafficOf(cluster, '1s')).toMatchObject([edgeFrom('web', { Protocol: 'tcp' })]);
  });

  it('has the decisions of the agent, and shows a token only what it may read', async () => {
    const { cluster, agent, manage, createToken } = await startAclCluster();
    const ClientCertURI = 'spiffe://11111111-2222-3333-4444-555555555555.consul/ns/default/dc/dc1/svc/web';
    await manage('POST agent/connect/authorize', { Target: 'api', ClientCertURI }, agent);
    await expect.poll(trafficOf(cluster)).toMatchObject([edgeFrom('web', { Allowed: 0, Denied: 1 })]);
    const seenWith = async (rules: string) => {
      const { text, headers } = await ask(agent, (await createToken(rules)).secret, 'GET connect/traffic');
      return {
        edge: text.includes('web'),
        denial: text.includes('LastDenial'),
        isFiltered: headers.has('x-consul-results-filtered-by-acls'),
      };
    };
    expect(await seenWith(serviceRules('read', 'web', 'api'))).toEqual({ edge: true, denial: true, isFiltered: false });
    for (const end of ['web', 'api'])
      expect(await seenWith(serviceRules('read', end))).toEqual({ edge: false, denial: false, isFiltered: true });
    const withoutIntentions = `${serviceRules('read', 'web')} service "api" { policy = "read" intentions = "deny" }`;
    expect(await seenWith(withoutIntentions)).toEqual({ edge: true, denial: false, isFiltered: true });

    const { secret } = await createToken(serviceRules('write', 'web'));
    const Edges = [edgeFrom('api', { Destination: 'web' }), edgeFrom('web')];
    expect((await ask(agent, secret, 'POST agent/lictor/traffic', { Edges })).status).toBe(403);
    for (const window of ['soon', '0', '169h']) expect((await ask(agent, secret, `GET connect/traffic?window=${window}`)).status).toBe(400);
    expect((await ask(agent, secret, 'GET connect/traffic?dc=dc9')).text).toContain('No path to datacenter');
  });
});

/** A server answers a stale read from its own memory. */
async function appliedIndexOf(server: TestAgent): Promise<number> {
  const { Stats } = await server.client.agent.self();
  return Number(Stats['raft']?.['applied_index']);
}

async function ownTraffic(agent: TestAgent) {
  return (await agent.client.connect.traffic({ consistency: 'stale' })).value;
}
