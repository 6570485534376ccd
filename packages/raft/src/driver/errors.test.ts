import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { changeMembership, EMPTY_MEMBERSHIP } from '../core/membership.ts';
import { DiskLogStore } from '../storage/log-store.ts';
import { MemoryLogStore } from '../storage/memory-log-store.ts';
import { DrivenCore, entry } from '../testing/driven-core.ts';
import { bootstrap } from './node.ts';
import type { Transport, TransportHandler } from './ports.ts';
import { Cluster, createNode } from './testing/cluster.ts';
import { ListMachine } from './testing/list-machine.ts';
import { MembershipChanges, Proposals } from './waiters.ts';

const IDS = ['a', 'b', 'c'];
let cluster = new Cluster([]);
afterEach(() => cluster.stop());

const withCode = (code: string, text: string): object => ({ code, message: expect.stringContaining(text) });
const errorOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: unknown) => error);

/** Replaces methods of the transports of all servers that start from now on. */
function changeTransports(change: (transport: Transport) => Partial<Transport>): void {
  const transportOf = cluster.network.transportOf.bind(cluster.network);
  cluster.network.transportOf = (id) => ({ ...transportOf(id), ...change(transportOf(id)) });
}

async function startSoleVoter(): Promise<void> {
  await bootstrap(new DiskLogStore(cluster.member('a').disk), { ...EMPTY_MEMBERSHIP, voters: ['a'] });
  await cluster.startNode('a');
  await cluster.during(cluster.propose(await cluster.leader(), 'one'));
}

describe('a membership', () => {
  it('needs a voter, and an id for each server', async () => {
    await expect(bootstrap(new MemoryLogStore(), EMPTY_MEMBERSHIP)).rejects.toMatchObject(withCode('invalid-membership', 'needs a voter'));
    expect(() => changeMembership(EMPTY_MEMBERSHIP, [{ id: '', to: 'voter' }])).toThrow('needs an id');
  });

  it('cannot change while it is joint', () => {
    const joint = changeMembership({ ...EMPTY_MEMBERSHIP, voters: ['a'] }, [{ id: 'b', to: 'voter' }]);
    expect(() => changeMembership(joint, [{ id: 'c', to: 'voter' }])).toThrow('still under way');
  });

  it.each(['leadership was lost', 'the server is stopping'])('has an unknown outcome when %s before the commit', async (why) => {
    cluster = await Cluster.start(IDS);
    const leader = await cluster.leader();
    await cluster.during(cluster.propose(leader, 'one'));
    cluster.network.cut(leader);
    const outcome = errorOf(cluster.node(leader).changeMembership([{ id: 'd', to: 'learner' }]));
    if (why === 'the server is stopping') await cluster.kill(leader);
    expect(await cluster.during(outcome)).toMatchObject(withCode('outcome-unknown', why));
  });
});

describe('a call that waits for its entry', () => {
  it('is refused when another leader has committed another entry at that index', () => {
    const waiter = { resolve: vi.fn(), reject: vi.fn() };
    const [proposals, changes] = [new Proposals(), new MembershipChanges()];
    proposals.add(1, 1, waiter);
    changes.add(1, 1, waiter);
    proposals.applied(entry(1, 2), 'the result of another client');
    changes.settle(new DrivenCore({ entries: [entry(1, 2)], hardState: { commit: 1 } }).raft);
    expect(waiter.resolve).not.toHaveBeenCalled();
    expect(waiter.reject.mock.calls).toMatchObject([[{ code: 'not-leader' }], [{ code: 'not-leader' }]]);
  });

  it('has an unknown outcome only if a snapshot covers the entry', () => {
    const proposals = new Proposals();
    const reject = vi.fn();
    for (const index of [5, 6]) proposals.add(index, 1, { resolve: vi.fn(), reject: (error) => reject(index, error) });
    proposals.skippedTo(5);
    expect(reject.mock.calls).toMatchObject([[5, { code: 'outcome-unknown' }]]);
  });
});

describe('a server', () => {
  it('refuses calls before its start', async () => {
    cluster = new Cluster(['a']);
    const deps = { random: seededRandom(1), logger: silentLogger, metrics: silentMetrics, onFailure: vi.fn() };
    const node = createNode(cluster.member('a'), {}, { ...deps, transport: cluster.network.transportOf('a'), machine: new ListMachine() });
    await expect(node.propose(Buffer.from('one'))).rejects.toMatchObject({ code: 'stopped' });
    expect(() => node.status()).toThrow('not running');
  });

  it('cannot transfer leadership as the only voter', async () => {
    cluster = new Cluster(['a']);
    await startSoleVoter();
    await expect(cluster.node('a').transferLeadership()).rejects.toMatchObject(withCode('invalid-membership', 'no other voter'));
  });

  it('ends the wait for an index when it stops', async () => {
    cluster = await Cluster.start(['a']);
    const outcome = errorOf(cluster.node('a').waitApplied(100));
    await cluster.kill('a');
    expect(await outcome).toMatchObject({ code: 'stopped' });
  });

  it.each([
    { first: 5, commit: 0, text: 'snapshot ends at 0, but the log begins at 5' },
    { first: 1, commit: 3, text: 'entries through 3 were committed, but the log ends at 1' },
  ])('does not start when $text', async ({ first, commit, text }) => {
    cluster = new Cluster(['a']);
    const log = new DiskLogStore(cluster.member('a').disk);
    await log.load();
    await log.write({ hardState: { term: 1, vote: undefined, commit }, entries: [entry(first, 1)] });
    await expect(cluster.startNode('a')).rejects.toMatchObject(withCode('corrupt', text));
  });

  it('stops for good when its term has a second leader, even if its transport cannot be stopped', async () => {
    cluster = new Cluster(['a']);
    changeTransports((real) => ({ stop: vi.fn(real.stop.bind(real)).mockRejectedValueOnce(new Error('stuck')) }));
    await startSoleVoter();
    const { term } = cluster.node('a').status();
    cluster.network.transportOf('b').send({ type: 'heartbeat', from: 'b', to: 'a', term, commit: 0, round: 1 });
    await cluster.clock.advance(1);
    expect(cluster.member('a').failures).toMatchObject([{ message: expect.stringContaining('two leaders') }]);
    expect(cluster.logger.lines.at(-1)).toMatchObject({ message: 'the transport could not be stopped', fields: { error: 'stuck' } });
    await expect(cluster.propose('a', 'two')).rejects.toMatchObject({ code: 'stopped' });
  });
});

describe('a snapshot for a new server', () => {
  async function addLearner(prepare?: (machine: ListMachine) => void): Promise<void> {
    await startSoleVoter();
    await cluster.during(cluster.node('a').snapshot());
    await cluster.startNode('b', prepare);
    await cluster.during(cluster.node('a').changeMembership([{ id: 'b', to: 'learner' }]));
  }

  it('is sent again after the transport has thrown', async () => {
    cluster = new Cluster(['a', 'b'], { trailingEntries: 0 });
    changeTransports((real) => ({ sendSnapshot: vi.fn(real.sendSnapshot.bind(real)).mockRejectedValueOnce(new Error('reset')) }));
    await addLearner();
    await cluster.untilAllHave(['one']);
    const warning = cluster.logger.lines.find(({ message }) => message === 'a snapshot could not be delivered');
    expect(warning?.fields).toEqual({ to: 'b', error: 'reset' });
  });

  it('is not replaced by another download while it is being installed', async () => {
    cluster = new Cluster(['a', 'b'], { trailingEntries: 0 });
    let lastHandler: TransportHandler | undefined;
    changeTransports((transport) => ({ start: (handler) => transport.start((lastHandler = handler)) }));
    const restored = Promise.withResolvers<void>();
    const restore = vi.fn(() => restored.promise);
    await addLearner((machine) => (machine.restore = restore));
    await cluster.until(() => restore.mock.calls.length > 0, 'the install begins');
    const second = lastHandler?.receiveSnapshot({ index: 99, term: 2, membership: EMPTY_MEMBERSHIP });
    restored.resolve();
    await expect(second).rejects.toMatchObject({ code: 'overloaded' });
  });
});
