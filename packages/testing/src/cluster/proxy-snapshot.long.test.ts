import type { ProxySnapshot } from '@lictor/protocol/internal';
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

async function start(onLog?: (line: string) => void) {
  const started = await startWithCa({ ...(onLog && { onLog }), hcl: 'locality { region = "eu" zone = "a" }' });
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
    const { agent, manage, cluster } = await start();
    await manage('POST query', QUERY);
    const web = follow(agent.client, '', true);
    await expect.poll(web.ports).toEqual([1, 2]);
    // Each change has less time than the five seconds after which the query is executed anyway.
    const expectSoon = async (ports: readonly number[]): Promise<void> => {
      const startMs = cluster.clock.monotonic();
      await expect.poll(web.ports).toEqual(ports);
      expect(cluster.clock.monotonic() - startMs).toBeLessThan(4000);
    };
    await manage('PUT agent/check/fail/service:passing');
    await expectSoon([2]);
    await manage('PUT agent/check/fail/service:warning');
    await expectSoon([]);
    await manage('PUT agent/check/pass/service:critical');
    await expectSoon([3]);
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

  it('of a mesh gateway has all services, and needs the permission to write the gateway', async () => {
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

describe('a gateway whose token lacks a permission', () => {
  const Services = [{ Name: 'api' }];
  const GATEWAY = serviceRules('write', 'edge');

  async function startWith(Kind: string, rules: string, ...entries: readonly object[]) {
    const log: string[] = [];
    const { agent, manage, createToken } = await start((...parts) => log.push(parts.join(' ')));
    await manage('PUT agent/service/register', { Kind, Name: 'edge', Port: 9 }, agent);
    for (const entry of entries) await manage('PUT config', { Name: 'edge', ...entry });
    const token = await createToken(GATEWAY + rules);
    const { all } = follow(agent.clientWith(token.secret), 'edge');
    const logged = (text: string): number => log.filter((line) => line.includes(text)).length;
    return { all, manage, agent, token, logged, problems: () => all.at(-1)?.Gateway?.Problems };
  }

  it('says so once in the log and in its report, until the permission is granted', async () => {
    const rules = serviceRules('read', 'api') + READ_NODES;
    const { all, manage, agent, token, logged, problems } = await startWith('terminating-gateway', rules, {
      Kind: 'terminating-gateway',
      Services,
    });
    const text = 'the gateway leaves out the service api, because its token lacks service:write for it';
    await expect.poll(problems).toEqual([text]);
    await manage('PUT config', { Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true });
    await expect.poll(() => all.at(-1)?.Mesh).not.toBeNull();
    expect(logged(text)).toBe(1);
    expect(await manage('GET agent/lictor/proxies', undefined, agent)).toContain(text);
    await token.setRules(GATEWAY + serviceRules('write', 'api') + READ_NODES);
    await expect.poll(problems).toEqual([]);
  });

  it.each([
    ['terminating-gateway', { Services }, 'service:write'],
    ['ingress-gateway', { Listeners: [{ Port: 80, Services }] }, 'service:read'],
  ])('as %s names a service that it may not read only in the log', async (Kind, entry, permission) => {
    const { all, logged, problems } = await startWith(Kind, READ_NODES, { Kind, ...entry });
    await expect.poll(problems).toEqual([expect.stringContaining(`lacks ${permission} for them`)]);
    await expect.poll(() => logged(`the service api, because its token lacks ${permission}`)).toBe(1);
    expect(JSON.stringify(all)).not.toMatch(/\bapi\b/);
  });

  it('as api-gateway names the service of a route', async () => {
    const gateway = { Kind: 'api-gateway', Listeners: [{ Name: 'main', Port: 80, Protocol: 'tcp' }] };
    const route = { Kind: 'tcp-route', Parents: [{ Name: 'edge' }], Services };
    const { problems } = await startWith('api-gateway', `mesh = "read"\n${READ_NODES}`, gateway, route);
    await expect.poll(problems).toEqual(['the gateway leaves out the service api, because its token lacks service:read for it']);
  });

  it.each([
    ['services', READ_NODES, 'the services that it may not read, because its token lacks service:read'],
    ['nodes', 'service_prefix "" { policy = "read" }', 'node:read for their nodes'],
  ])('as mesh-gateway says that it may not read %s', async (_what, rules, text) => {
    const { problems } = await startWith('mesh-gateway', rules);
    await expect.poll(problems).toContainEqual(expect.stringContaining(text));
  });
});

describe('a subset behind a terminating gateway', () => {
  it('leads to the gateway, whatever its own registration says, while the subset has a healthy instance', async () => {
    const { agent, manage } = await startWithCa({});
    const register = (Node: string, Service: object, Status: string) =>
      manage('PUT catalog/register', { Node, Address: '127.0.0.1', Service, Check: { Name: 'own', Status } });
    const version = { Service: 'api', Port: 1, Meta: { version: 'v2' } };
    await register('outside', version, 'passing');
    await register('gateway', { Kind: 'terminating-gateway', Service: 'exit', Port: 9 }, 'warning');
    await manage('PUT config', { Kind: 'terminating-gateway', Name: 'exit', Services: [{ Name: 'api' }] });
    const Subsets = { v2: { Filter: 'Service.Meta.version == v2 or Service.Meta.version == v3', OnlyPassing: true } };
    await manage('PUT config', { Kind: 'service-resolver', Name: 'api', DefaultSubset: 'v2', Subsets });
    const web = follow(agent.client);
    await expect.poll(web.ports).toEqual([9]);
    await register('outside', version, 'warning');
    await expect.poll(web.ports).toEqual([]);
    await register('outside', version, 'passing');
    await expect.poll(web.ports).toEqual([9]);
    await register('outside', { ...version, Meta: { version: 'v1' } }, 'passing');
    await expect.poll(web.ports).toEqual([]);
  });
});
