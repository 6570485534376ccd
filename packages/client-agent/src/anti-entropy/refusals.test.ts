import { seededRandom } from '@lictor/base';
import { type ErrorCode, LictorError, Secret } from '@lictor/protocol/internal';
import { TEST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkOf } from '../checks/testing/definitions.ts';
import { createTestAgent, serviceOf, type TestAgent } from '../local/testing/harness.ts';

const API = { token: new Secret('service-token'), source: 'api' } as const;
const CODES: readonly ErrorCode[] = ['invalid-argument', 'permission-denied', 'too-large', 'rate-limited', 'rejected', 'internal'];
const NAMES = ['a', 'b', 'c'];

async function start(): Promise<TestAgent> {
  const test = createTestAgent();
  onTestFinished(() => test.agent.stop());
  await test.agent.start();
  await test.settle();
  return test;
}

function register({ agent }: TestAgent, name: string, port = 1): Promise<void> {
  return agent.services.register(serviceOf({ name, port, check: { id: name, ttl: '100h' } }), API);
}

function refuse({ catalog }: TestAgent, text: string, code: ErrorCode): void {
  catalog.refusalOf = (request) => (JSON.stringify(request).includes(text) ? new LictorError(code, 'no') : undefined);
}

/** Makes random changes, each of which must reach the catalog while the clock stands still. */
async function expectOthersToConverge(test: TestAgent, seed: number): Promise<void> {
  const { agent, catalog, clock } = test;
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.float() * items.length)] as Item;
  for (let step = 1; step <= volume(25, 2000); step++) {
    await clock.advance(pick([0, 1000, 100_000]));
    const name = pick(NAMES);
    const change = pick<() => unknown>([
      () => register(test, name, step),
      () => agent.services.deregister(name),
      () => agent.checks.updateTtl(name, pick(['passing', 'warning', 'critical']), ''),
      () => agent.services.setMaintenance(name, pick([true, false]), '', API.token),
    ]);
    await (agent.services.get(name) === undefined ? register(test, name) : change());
    await agent.synced();
    const [stored, local] = [catalog, agent].map(({ services, checks }) =>
      NAMES.map((id) => [services.get(id)?.Port, checks.get(id)?.Status, checks.get(`_service_maintenance:${id}`)?.Status]),
    );
    expect(stored, `seed ${seed}, step ${step}`).toEqual(local);
  }
}

describe.each(CODES)('a write that always fails with %s', (code) => {
  const changeNode = (test: TestAgent): Promise<void> => {
    test.nextConfig = { ...test.agent.config(), nodeMeta: { rack: '1' } };
    return test.agent.lifecycle.reload();
  };

  it.each<[string, string, (test: TestAgent) => Promise<void>]>([
    ['service "new"', '"new"', (test) => register(test, 'new')],
    ['service "old"', '"old"', ({ agent }) => agent.services.deregister('old')],
    ['check "new"', '"new"', ({ agent }) => agent.checks.register(checkOf({ name: 'new', ttl: '1h' }), API)],
    ['check "old"', '"old"', ({ agent }) => agent.checks.deregister('old')],
    ['the node', '"SkipNodeUpdate":false', changeNode],
  ])('delays no other, and is reported until it succeeds: %s', async (item, text, write) => {
    const test = await start();
    await register(test, 'old');
    await test.settle();
    refuse(test, text, code);
    await write(test);
    await expectOthersToConverge(test, TEST_SEED + CODES.indexOf(code));
    expect(test.agent.lastSync()?.refusals).toEqual([{ item, code, message: 'no' }]);
    test.catalog.refusalOf = undefined;
    await test.clock.advance(121_000);
    expect(test.agent.lastSync()?.refusals).toEqual([]);
  });
});

describe('refused writes', () => {
  it("spare services with their own token when the agent's token is unknown", async () => {
    const test = await start();
    test.catalog.refusalOf = (_, token) => (token === API.token ? undefined : new LictorError('permission-denied', 'ACL not found'));
    await test.clock.advance(121_000);
    await expectOthersToConverge(test, TEST_SEED);
    expect(test.agent.lastSync()?.error).toBe('permission-denied');
  });

  it('spare the checks of a service whose update is refused', async () => {
    const test = await start();
    await register(test, 'web');
    await test.settle();
    refuse(test, '"Port":2', 'rejected');
    await register(test, 'web', 2);
    test.agent.checks.updateTtl('web', 'warning', '');
    await test.settle();
    expect(test.catalog.checks.get('web')?.Status).toBe('warning');
  });

  it('are retried within seconds, however long another one has been failing', async () => {
    const test = await start();
    refuse(test, 'bad', 'rejected');
    await register(test, 'bad-forever');
    await test.clock.advance(3_600_000);
    await register(test, 'bad-once');
    await test.settle();
    refuse(test, 'bad-forever', 'rejected');
    await test.clock.advance(2000);
    expect([...test.catalog.services.keys()]).toEqual(['bad-once']);
  });

  it('end the sync when another agent has the name of the node', async () => {
    const owner = await start();
    await register(owner, 'web');
    await owner.settle();
    refuse(owner, '"SkipNodeUpdate":false', 'rejected');
    const namesake = createTestAgent({ nodeId: '00000000-0000-0000-0000-000000000002' }, owner.catalog);
    onTestFinished(() => namesake.agent.stop());
    await namesake.agent.start();
    await register(namesake, 'other');
    await namesake.clock.advance(300_000);
    expect([...owner.catalog.services.keys()]).toEqual(['web']);
  });
});
