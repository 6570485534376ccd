import { describe, expect, it } from 'vitest';
import type { TestAgent } from '../test-agent.ts';
import { ask, READ_NODES, serviceRules, startAclCluster } from './testing/harness.ts';

const RULES = `${serviceRules('write', 'web')} ${READ_NODES} agent_prefix "" { policy = "read" } key_prefix "" { policy = "read" }`;
const BLOCKING = [
  'kv/color?',
  'kv/color?stale',
  'health/service/db?cached',
  'agent/service/web?',
  'agent/connect/ca/leaf/web?',
  'event/list?',
];
const STREAMS = ['agent/monitor', 'agent/metrics/stream'];

/** Starts every kind of request that waits. The result has those that have neither been refused nor ended their stream. */
async function startWaiting(agent: TestAgent, token: string): Promise<Set<string>> {
  const open = new Set([...BLOCKING, ...STREAMS]);
  const follow = async (path: string, { status, headers }: Awaited<ReturnType<typeof ask>>): Promise<unknown> => {
    if (status === 403) return open.delete(path);
    const cursor = `index=${headers.get('X-Consul-Index') ?? 0}&hash=${headers.get('X-Consul-ContentHash') ?? ''}`;
    return follow(path, await ask(agent, token, `GET ${path}&wait=10m&${cursor}`));
  };
  for (const path of BLOCKING) follow(path, await ask(agent, token, `GET ${path}`)).catch(() => open.add(`${path} failed`));
  for (const path of STREAMS) {
    const response = await fetch(`${agent.httpAddress}/v1/${path}`, { headers: { 'X-Consul-Token': token } });
    void response.text().then(() => open.delete(path));
  }
  return open;
}

describe('a token that ends', () => {
  it.each(['remove', 'expire'] as const)('stops its waits, streams and cached reads on every agent within a second: %s', async (end) => {
    const { cluster, manage, createToken } = await startAclCluster({ servers: 2 });
    const agents = [...cluster.servers, ...cluster.clients];
    await manage('POST query', { Name: 'web', Service: { Service: 'web' } });
    for (const agent of agents) await agent.client.agent.registerService({ Name: 'web' });
    const token = await createToken(RULES, { ExpirationTTL: '65s' });
    const cachedReads = () =>
      Promise.all(agents.map(async (agent) => (await ask(agent, token.secret, 'GET query/web/execute?cached')).status));
    const open = await Promise.all(agents.map((agent) => startWaiting(agent, token.secret)));
    expect(await cachedReads()).toEqual([200, 200, 200]);
    for (const paths of open) expect([...paths]).toEqual([...BLOCKING, ...STREAMS]);
    await token[end]();
    await cluster.clock.advance(1000);
    expect(open.flatMap((paths) => [...paths])).toEqual([]);
    expect(await cachedReads()).toEqual([403, 403, 403]);
  });

  it('does not get its cached leaf without service:write', async () => {
    const { cluster, agent, createToken } = await startAclCluster();
    const token = await createToken(RULES);
    const leaf = () => ask(agent, token.secret, 'GET agent/connect/ca/leaf/web');
    await leaf();
    expect((await leaf()).headers.get('X-Cache')).toBe('HIT');
    await token.setRules(serviceRules('read', 'web'));
    await cluster.clock.advance(1000);
    expect((await leaf()).text).toContain(`lacks permission 'service:write' on "web"`);
  });
});

describe('an agent without servers', () => {
  it.each([
    ['deny', [403, 403, 403]],
    ['allow', [200, 200, 200]],
    ['extend-cache', [200, 200, 403]],
    ['async-cache', [200, 200, 403]],
  ])('follows down_policy = %s until they are back', async (policy, expected) => {
    const { cluster, agent, leader, createToken } = await startAclCluster({ hcl: `acl { down_policy = "${policy}" token_ttl = "2s" }` });
    const { secret } = await createToken(RULES);
    const paths = ['agent/self', 'health/service/web?cached', 'agent/host'];
    const statuses = () => Promise.all(paths.map(async (path) => (await ask(agent, secret, `GET ${path}`)).status));
    expect(await statuses()).toEqual([200, 200, 403]);
    await leader.kill();
    await cluster.clock.advance(15_000);
    expect(await statuses()).toEqual(expected);
    await leader.start();
    await cluster.clock.advance(10_000);
    await expect.poll(statuses).toEqual([200, 200, 403]);
  });
});
