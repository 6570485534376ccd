import type { ProxySnapshot } from '@lictor/protocol';
import type { LictorClient } from '@lictor/sdk';
import { describe, expect, it, onTestFinished } from 'vitest';
import { READ_NODES, serviceRules, startAclCluster } from './acl/testing/harness.ts';

const API = 'service//api';

/** Collects the snapshots of `web`, which calls `api`, or of a registered gateway. */
function follow(client: LictorClient, ProxyID = '', IsQuery = false) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const all: ProxySnapshot[] = [];
  const collect = async (): Promise<void> => {
    const request = { ProxyID, Service: ProxyID === '' ? 'web' : '', Upstreams: [{ Name: 'api', Datacenter: '', IsQuery }] };
    for await (const snapshot of client.agent.proxySnapshots(request, { signal: stop.signal })) all.push(snapshot);
  };
  return { all, ended: collect().catch((error: unknown) => error), ports: () => portsOf(all.at(-1)) };
}

function portsOf(snapshot: ProxySnapshot | undefined): number[] {
  return Object.values((snapshot?.Upstreams[API] ?? snapshot?.Upstreams['query//api'])?.Endpoints ?? {}).flatMap((endpoints) =>
    endpoints.map(({ Port }) => Port),
  );
}

async function startWithCa(options: Parameters<typeof startAclCluster>[0]) {
  const started = await startAclCluster(options);
  await expect.poll(() => started.manage('GET agent/connect/ca/leaf/first')).toContain('CertPEM');
  return started;
}

async function start() {
  const started = await startWithCa({ hcl: 'locality { region = "eu" zone = "a" }' });
  for (const [at, Status] of ['passing', 'warning', 'critical'].entries()) {
    await started.manage('PUT agent/service/register', {
      ID: Status,
      Name: 'api',
      Port: at + 1,
      Connect: { Native: true },
      Check: { TTL: '1h', Status },
    });
  }
  const web = follow(started.agent.client);
  await expect.poll(web.ports).toEqual([1, 2]);
  return { ...started, web };
}

describe("a proxy's snapshot", () => {
  it('has the localities of the agents', async () => {
    const { web } = await start();
    const Locality = { Region: 'eu', Zone: 'a' };
    await expect
      .poll(() => web.all.at(-1))
      .toMatchObject({ Locality, Upstreams: { [API]: { Endpoints: { 'api.default.default.dc1': [{ Locality }, { Locality }] } } } });
  });

  it('gets a denial together with the audit mode that was written with it', async () => {
    const { web, manage } = await start();
    const denial = { Kind: 'service-intentions', Name: '*', Sources: [{ Name: '*', Action: 'deny' }] };
    await manage('PUT config-batch', [denial, { Kind: 'mesh', AuditIntentions: true }]);
    await expect
      .poll(() => web.all.find(({ Inbound }) => Inbound.Intentions.length > 0)?.Inbound)
      .toMatchObject({ Audit: 'mesh', Intentions: [{ Action: 'deny' }] });
  });

  it('gets a new chain together with its endpoints, and keeps what has not changed', async () => {
    const { web, manage } = await start();
    const [before] = web.all.splice(0).slice(-1);
    await manage('PUT config', { Kind: 'service-resolver', Name: 'api', DefaultSubset: 'good', Subsets: { good: { OnlyPassing: true } } });
    await expect.poll(web.ports).toEqual([1]);
    expect(web.all.map(portsOf)).not.toContainEqual([]);
    expect(web.all.at(-1)?.Inbound).toBe(before?.Inbound);
  });

  it('is still whole without servers, also for a proxy that restarts then', async () => {
    const { web, cluster, leader, agent } = await start();
    await leader.kill();
    await cluster.clock.advance(40_000);
    await expect.poll(follow(agent.client).ports).toEqual([1, 2]);
    expect(web.ports()).toEqual([1, 2]);
  });

  it('is not made from the state of a server that lags', async () => {
    const { cluster, leader, manage } = await startWithCa({ servers: 3, clients: 0, faults: true });
    const [lagging = leader] = cluster.servers.filter((server) => server !== leader);
    // The cache then has all but the upstream.
    for await (const _ of lagging.client.agent.proxySnapshots({ ProxyID: '', Service: 'web', Upstreams: [] })) break;
    cluster.faults.isolate(lagging);
    await manage('PUT catalog/register', {
      Node: 'other',
      Address: '127.0.0.1',
      Service: { Service: 'api', Port: 1, Connect: { Native: true } },
    });
    const web = follow(lagging.client);
    expect(await manage('GET health/connect/api?stale', undefined, lagging)).toBe('[]');
    await cluster.clock.advance(500);
    cluster.faults.heal();
    await expect.poll(web.ports).toEqual([1]);
    expect(web.all.filter(({ Upstreams }) => Upstreams[API]?.Error === '').map(portsOf)).not.toContainEqual([]);
  });

  it('says why an upstream is missing, and ends with its token', async () => {
    const { agent, createToken } = await start();
    const token = await createToken(serviceRules('write', 'web'));
    const { all, ended } = follow(agent.clientWith(token.secret));
    await expect.poll(() => all.at(-1)?.Upstreams[API]?.Error).toContain(`'service:read' on "api"`);
    await token.remove();
    expect(await ended).toMatchObject({ status: 403 });
  });
});

describe('a prepared query in a snapshot', () => {
  const QUERY = { Name: 'api', Service: { Service: 'api' } };

  it('follows the health of the service that it finds, without waiting for its next turn', async () => {
    const { agent, manage } = await start();
    await manage('POST query', QUERY);
    const web = follow(agent.client, '', true);
    await expect.poll(web.ports).toEqual([1, 2]);
    // Each change has less time than the five seconds after which the query is executed anyway.
    const soon = { timeout: 4000 };
    await manage('PUT agent/check/fail/service:passing');
    await expect.poll(web.ports, soon).toEqual([2]);
    await manage('PUT agent/check/fail/service:warning');
    await expect.poll(web.ports, soon).toEqual([]);
    await manage('PUT agent/check/pass/service:critical');
    await expect.poll(web.ports, soon).toEqual([3]);
  });

  it('is found when it is created later, and follows its definition', async () => {
    const { agent, manage, cluster } = await start();
    const web = follow(agent.client, '', true);
    await expect.poll(() => web.all.length).toBeGreaterThan(0);
    const { ID } = JSON.parse(await manage('POST query', QUERY)) as { ID: string };
    await cluster.clock.advance(5000);
    await expect.poll(web.ports).toEqual([1, 2]);
    await manage(`PUT query/${ID}`, { ...QUERY, Service: { Service: 'api', OnlyPassing: true } });
    await cluster.clock.advance(5000);
    await expect.poll(web.ports).toEqual([1]);
  });
});

describe("a gateway's snapshot", () => {
  const Services = [{ Name: 'api' }];
  const Parents = [{ Name: 'edge' }];

  async function startGateway(Kind: string) {
    const started = await start();
    await started.manage('PUT agent/service/register', { Kind, Name: 'edge', Port: 9 }, started.agent);
    return started;
  }

  it.each([
    ['ingress-gateway', { Kind: 'ingress-gateway', Listeners: [{ Port: 80, Services }] }],
    ['api-gateway', { Kind: 'tcp-route', Parents, Services }],
  ])('of an %s has the services that %j exposes', async (kind, entry) => {
    const { agent, manage } = await startGateway(kind);
    const edge = follow(agent.client, 'edge');
    await manage('PUT config', { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'main', Port: 80, Protocol: 'tcp' }] });
    await manage('PUT config', { ...entry, Name: 'edge' });
    await expect.poll(edge.ports).toEqual([1, 2]);
    expect(edge.all.at(-1)).toMatchObject({ Leaf: { Service: 'edge' }, Gateway: { Edge: { Listeners: [{ Port: 80 }] } } });
    await manage(`DELETE config/${entry.Kind}/edge`);
    await expect.poll(edge.ports).toEqual([]);
  });

  it('of a mesh gateway has all services, and needs the right to write the gateway', async () => {
    const { agent, createToken } = await startGateway('mesh-gateway');
    const { all } = follow(agent.client, 'edge');
    await expect
      .poll(() => all.at(-1)?.Gateway?.Passthroughs.flatMap(({ Endpoints }) => Endpoints))
      .toMatchObject([{ Port: 1 }, { Port: 2 }]);
    const { secret } = await createToken(serviceRules('read', 'edge'));
    expect(await follow(agent.clientWith(secret), 'edge').ended).toMatchObject({ status: 403 });
  });

  it('of a terminating gateway has the key and the rules of a service for as long as the token may write it', async () => {
    const { agent, manage, createToken } = await startGateway('terminating-gateway');
    await manage('PUT config', { Kind: 'terminating-gateway', Name: 'edge', Services });
    await manage('PUT config', { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Action: 'allow' }] });
    const rules = (level: 'read' | 'write'): string => serviceRules('write', 'edge') + serviceRules(level, 'api') + READ_NODES;
    const token = await createToken(rules('read'));
    const { all } = follow(agent.clientWith(token.secret), 'edge');
    const terminated = () => all.at(-1)?.Gateway?.Terminated;
    await expect.poll(terminated).toEqual([]);
    await token.setRules(rules('write'));
    await expect
      .poll(terminated)
      .toMatchObject([
        { Leaf: { Service: 'api' }, Inbound: { Intentions: [{ SourceName: 'web' }] }, Endpoints: [{ Port: 1 }, { Port: 2 }] },
      ]);
    await token.setRules(rules('read'));
    await expect.poll(terminated).toEqual([]);
  });
});
