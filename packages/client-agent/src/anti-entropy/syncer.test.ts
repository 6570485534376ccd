import { LictorError, NO_TOKEN } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { checkOf } from '../checks/testing/definitions.ts';
import { createTestAgent, serviceOf, type TestAgent } from '../local/testing/harness.ts';

const API = { token: NO_TOKEN, source: 'api' } as const;
const agents: TestAgent[] = [];
afterEach(async () => {
  for (const { agent } of agents.splice(0)) await agent.stop();
});

async function start(prepare: (test: TestAgent) => void = () => undefined, config = {}): Promise<TestAgent> {
  const test = createTestAgent(config);
  agents.push(test);
  prepare(test);
  await test.agent.start();
  await test.settle();
  return test;
}

const writes = ({ server }: TestAgent): number =>
  server.calls.filter(({ method }) => method === 'Catalog.Register' || method === 'Catalog.Deregister').length;
/** Longer than any interval between two full syncs. */
const FULL_MS = 121_000;

describe('anti-entropy', () => {
  it("writes the node with Consul's tagged addresses and meta", async () => {
    const { catalog } = await start(undefined, { nodeMeta: { rack: '7' } });
    expect(catalog.node).toEqual({
      ID: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
      Address: '127.0.0.1',
      TaggedAddresses: { lan: '127.0.0.1', lan_ipv4: '127.0.0.1', wan: '127.0.0.1', wan_ipv4: '127.0.0.1' },
      Meta: { rack: '7', 'consul-network-segment': '', 'consul-version': '1.21.0' },
    });
  });

  it('writes a registration with its checks at once, and repeats no unchanged rows', async () => {
    const test = await start();
    const before = writes(test);
    await test.agent.services.register(serviceOf({ name: 'web', port: 1, checks: [{ ttl: '1h' }, { name: 'b', ttl: '1h' }] }), API);
    await test.settle();
    expect(writes(test) - before).toBe(1);
    expect([...test.catalog.checks.keys()]).toEqual(['service:web:1', 'service:web:2']);
    await test.clock.advance(10 * FULL_MS);
    expect(writes(test) - before).toBe(1);
  });

  it('removes unknown rows from its own node, except for the server’s service and the liveness check', async () => {
    const foreign = serviceOf({ name: 'old' });
    const test = await start();
    await test.agent.services.register(foreign, API);
    await test.agent.checks.register(checkOf({ name: 'stray', ttl: '1h' }), API);
    await test.settle();
    const [service, check] = [test.catalog.services.get('old'), test.catalog.checks.get('stray')];
    if (service === undefined || check === undefined) throw new Error('not registered');
    const second = await start(({ catalog }) => {
      catalog.node = test.catalog.node;
      catalog.services.set('old', service);
      catalog.services.set('consul', { ...service, ID: 'consul', Service: 'consul' });
      catalog.checks.set('stray', check);
      catalog.checks.set('serfHealth', { ...check, CheckID: 'serfHealth' });
    });
    expect([...second.catalog.services.keys()]).toEqual(['consul']);
    expect([...second.catalog.checks.keys()]).toEqual(['serfHealth']);
  });

  it('restores rows that were changed or removed in the catalog', async () => {
    const test = await start();
    await test.agent.services.register(serviceOf({ name: 'web', port: 1, tags: ['a'], check: { ttl: '1h' } }), API);
    await test.settle();
    const known = test.catalog.services.get('web');
    if (known === undefined) throw new Error('not registered');
    test.catalog.services.set('web', { ...known, Port: 9, Tags: ['x'] });
    test.catalog.checks.delete('service:web');
    await test.clock.advance(FULL_MS);
    expect(test.catalog.services.get('web')).toMatchObject({ Port: 1, Tags: ['a'] });
    expect(test.catalog.checks.has('service:web')).toBe(true);
  });

  it('adopts tags of services that allow it, and addresses that the servers assigned', async () => {
    const test = await start();
    await test.agent.services.register(serviceOf({ name: 'web', port: 1, tags: ['a'], enable_tag_override: true }), API);
    await test.settle();
    const known = test.catalog.services.get('web');
    if (known === undefined) throw new Error('not registered');
    const before = writes(test);
    test.catalog.services.set('web', { ...known, Tags: ['b'], TaggedAddresses: { 'consul-virtual': { Address: '240.0.0.1', Port: 1 } } });
    await test.clock.advance(FULL_MS);
    expect(test.agent.services.get('web')).toMatchObject({
      Tags: ['b'],
      TaggedAddresses: { 'consul-virtual': { Address: '240.0.0.1', Port: 1 } },
    });
    expect(writes(test)).toBe(before);
  });

  it('deregisters a service with its checks', async () => {
    const test = await start();
    await test.agent.services.register(serviceOf({ name: 'web', check: { ttl: '1h' } }), API);
    await test.settle();
    await test.agent.services.deregister('web');
    await test.settle();
    expect(test.catalog.services.size + test.catalog.checks.size).toBe(0);
    const before = writes(test);
    await test.clock.advance(3 * FULL_MS);
    expect(writes(test)).toBe(before);
  });

  it('sends a changed status at once, and defers a change of the output alone', async () => {
    const test = await start();
    await test.agent.checks.register(checkOf({ name: 'c', ttl: '10h' }), API);
    await test.settle();
    test.agent.checks.updateTtl('c', 'passing', 'one');
    await test.settle();
    expect(test.catalog.checks.get('c')).toMatchObject({ Status: 'passing', Output: 'one' });
    test.agent.checks.updateTtl('c', 'passing', 'two');
    await test.clock.advance(FULL_MS);
    expect(test.catalog.checks.get('c')?.Output).toBe('one');
    await test.clock.advance(10 * 60_000);
    expect(test.catalog.checks.get('c')?.Output).toBe('two');
  });

  it('sends no output with discard_check_output', async () => {
    const test = await start(undefined, { discardCheckOutput: true });
    await test.agent.checks.register(checkOf({ name: 'c', ttl: '10h' }), API);
    test.agent.checks.updateTtl('c', 'passing', 'secret');
    await test.settle();
    expect(test.catalog.checks.get('c')).toMatchObject({ Status: 'passing', Output: '' });
  });

  it('retries after an outage until the catalog is complete', async () => {
    const test = await start(({ catalog }) => (catalog.failure = new LictorError('unavailable', 'away')));
    await test.agent.services.register(serviceOf({ name: 'web', port: 1 }), API);
    await test.clock.advance(120_000);
    expect(test.catalog.services.size).toBe(0);
    expect(test.server.calls.length).toBeLessThan(40);
    test.catalog.failure = undefined;
    await test.clock.advance(30_000);
    expect([...test.catalog.services.keys()]).toEqual(['web']);
    expect(test.catalog.node).not.toBeNull();
  });

  it('does not repeat a denied write until the row changes', async () => {
    const test = await start();
    test.catalog.failure = new LictorError('permission-denied', 'Permission denied');
    await test.agent.services.register(serviceOf({ name: 'web', port: 1 }), API);
    await test.settle();
    const before = writes(test);
    await test.settle();
    expect(writes(test)).toBe(before);
    expect(test.logger.lines).toContainEqual(expect.objectContaining({ message: 'Service registration blocked by ACLs' }));
    test.catalog.failure = undefined;
    await test.agent.services.register(serviceOf({ name: 'web', port: 2 }), API);
    await test.settle();
    expect(test.catalog.services.get('web')?.Port).toBe(2);
  });

  it('deregisters a service that was critical for too long', async () => {
    const test = await start();
    const check = { ttl: '10s', deregister_critical_service_after: '90s', status: 'passing' };
    await test.agent.services.register(serviceOf({ name: 'web', port: 1, check }), API);
    await test.clock.advance(10_000 + 85_000);
    expect(test.agent.services.get('web')).toBeDefined();
    await test.clock.advance(36_000);
    expect(test.agent.services.get('web')).toBeUndefined();
    expect(test.catalog.services.size).toBe(0);
  });

  it('counts the time until a deregistration from the first failure since the registration', async () => {
    const { agent, clock } = await start();
    const web = serviceOf({ name: 'web', check: { ttl: '10m', deregister_critical_service_after: '1m' } });
    await agent.services.register(web, API);
    await clock.advance(600_000 + 59_000);
    expect(agent.services.get('web')).toBeDefined();
    await agent.services.register(web, API);
    await clock.advance(600_000 + 59_000);
    expect(agent.services.get('web')).toBeDefined();
    await clock.advance(32_000);
    expect(agent.services.get('web')).toBeUndefined();
  });

  it.each([
    { meta: { canary: '' } },
    { meta: { CreateIndex: '7' } },
    { proxy: { config: { local_request_timeout_ms: 0 } } },
    { proxy: { upstreams: [{ destination_name: 'db', local_bind_port: 2, config: { limits: { max_connections: 0 } } }] } },
  ])('writes %j after an outage, although it looks like no value', async ({ meta, proxy }) => {
    const test = await start();
    const fields = { name: 'proxy', kind: 'connect-proxy', port: 1 };
    const before = { destination_service_name: 'web', upstreams: [{ destination_name: 'db', local_bind_port: 2 }] };
    await test.agent.services.register(serviceOf({ ...fields, proxy: before }), API);
    await test.settle();
    const stored = test.catalog.services.get('proxy');
    test.catalog.failure = new LictorError('unavailable', 'away');
    await test.agent.services.register(serviceOf({ ...fields, meta, proxy: { ...before, ...proxy } }), API);
    await test.settle();
    test.catalog.failure = undefined;
    await test.clock.advance(FULL_MS);
    expect(test.catalog.services.get('proxy')).not.toEqual(stored);
    const count = writes(test);
    await test.clock.advance(FULL_MS);
    expect(writes(test)).toBe(count);
  });

  it('removes the former spelling of a service that the new one may not overwrite', async () => {
    const test = await start(undefined, { services: [serviceOf({ name: 'web' })] });
    const { agent, catalog, clock } = test;
    catalog.refusalOf = (request) =>
      JSON.stringify(request).includes('"Web"') && catalog.services.has('web') ? new LictorError('permission-denied', 'no') : undefined;
    test.nextConfig = { ...agent.config(), services: [serviceOf({ name: 'Web' })] };
    await agent.lifecycle.reload();
    await test.settle();
    await clock.advance(1000);
    expect([...catalog.services.keys()]).toEqual(['Web']);
  });

  it('writes a service whose ID is a property of every object', async () => {
    const { catalog } = await start(undefined, { services: [serviceOf({ name: 'constructor', enable_tag_override: true })] });
    expect([...catalog.services.keys()]).toEqual(['constructor']);
  });

  it.each(['outcome-unknown', 'deadline-exceeded'] as const)('reports health within a second of losing a server: %s', async (code) => {
    const test = await start();
    test.catalog.failure = new LictorError(code, 'the server has gone');
    await test.agent.checks.register(checkOf({ name: 'c', ttl: '1h' }), API);
    await test.settle();
    test.catalog.failure = undefined;
    await test.clock.advance(1000);
    expect(test.catalog.checks.get('c')?.Status).toBe('critical');
  });

  it.each([undefined, new LictorError('unavailable', 'away')])('fills the catalog of new servers within seconds (%#)', async (failure) => {
    const test = await start(({ catalog }) => (catalog.failure = failure), { server: false, services: [serviceOf({ name: 'web' })] });
    test.catalog.failure = undefined;
    test.catalog.services.clear();
    test.findServers();
    await test.clock.advance(3000);
    expect([...test.catalog.services.keys()]).toEqual(['web']);
  });

  it('writes nothing after the agent has left, which would bring its node back', async () => {
    const test = await start(undefined, { checks: [checkOf({ name: 'c', ttl: '1s', status: 'passing' })] });
    await test.agent.lifecycle.leave();
    test.catalog.node = null;
    await test.clock.advance(FULL_MS);
    expect(test.catalog.node).toBeNull();
  });

  it('raises a deregistration time below a minute, and says so', async () => {
    const test = await start();
    await test.agent.services.register(
      serviceOf({ name: 'web', port: 1, check: { ttl: '1s', deregister_critical_service_after: '1s' } }),
      API,
    );
    const fields = { check: 'service:web', minimum_interval: '1m0s' };
    expect(test.logger.lines).toContainEqual(expect.objectContaining({ level: 'warn', fields }));
    await test.clock.advance(59_000);
    expect(test.agent.services.get('web')).toBeDefined();
    await test.clock.advance(61_000);
    expect(test.agent.services.get('web')).toBeUndefined();
  });
});
