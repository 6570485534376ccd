import { DEFAULT_AUTOPILOT } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { AUTOPILOT_SET_CONFIG } from '../fsm/commands/system.ts';
import { AUTOPILOT_KEY, autopilotTable } from '../state/tables/system.ts';
import { createAutopilotHarness, type AutopilotHarness } from './testing/cluster.ts';
import type { ServerScenario } from './testing/observation.ts';

const LEADER: ServerScenario = { role: 'leader' };
const THREE = { a: LEADER, b: {}, c: {} };

/** A cluster whose other servers answer probes. */
async function leading(servers: Readonly<Record<string, ServerScenario>> = THREE): Promise<AutopilotHarness> {
  const cluster = createAutopilotHarness(servers);
  for (const id of Object.keys(servers)) cluster.answers[id] = {};
  cluster.lead(true);
  await cluster.autopilot.start();
  await cluster.clock.advance(0);
  return cluster;
}

describe('autopilot on the leader', () => {
  it('stores the agent’s configuration when the cluster has none', async () => {
    const cluster = await leading();
    expect(cluster.store.reader().peek(autopilotTable, AUTOPILOT_KEY)).toMatchObject(DEFAULT_AUTOPILOT);
    cluster.autopilot.close();
  });

  it('retries that until it succeeds, and never overwrites a stored configuration', async () => {
    const cluster = createAutopilotHarness(THREE);
    cluster.lead(true);
    cluster.propose.failWith = new Error('no quorum');
    await cluster.autopilot.start();
    cluster.propose.failWith = undefined;
    cluster.store.apply(AUTOPILOT_SET_CONFIG, { config: { ...DEFAULT_AUTOPILOT, MinQuorum: 3 } });
    await cluster.clock.advance(5000);
    expect(cluster.store.reader().peek(autopilotTable, AUTOPILOT_KEY)?.MinQuorum).toBe(3);
    cluster.autopilot.close();
  });

  it('adds a server as soon as the directory has it, and promotes it once it is stable', async () => {
    const cluster = await leading();
    await cluster.clock.advance(20_000);
    cluster.answers['d'] = {};
    cluster.setDirectory({ ...THREE, d: { role: 'none' } });
    await cluster.clock.advance(0);
    expect(cluster.changes).toEqual(['set d d:1 non-voter']);
    await cluster.clock.advance(9000);
    expect(cluster.changes).toHaveLength(1);
    await cluster.clock.advance(4000);
    expect(cluster.changes).toEqual(['set d d:1 non-voter', 'set d d:1 voter']);
    cluster.autopilot.close();
  });

  it('removes a failed server once it no longer answers', async () => {
    const cluster = await leading();
    delete cluster.answers['c'];
    cluster.setDirectory({ ...THREE, c: { status: 'failed' } });
    await cluster.clock.advance(0);
    expect(cluster.changes).toEqual([]);
    await cluster.clock.advance(10_000);
    expect(cluster.changes).toEqual(['remove c']);
    cluster.autopilot.close();
  });

  it('removes a server that left at once', async () => {
    const cluster = await leading();
    cluster.setDirectory({ ...THREE, c: { status: 'left' } });
    await cluster.clock.advance(0);
    expect(cluster.changes).toEqual(['remove c']);
    cluster.autopilot.close();
  });

  it('retries a failed change in the next round, and still tries the later ones', async () => {
    const cluster = await leading();
    cluster.refusal = new Error('membership change under way');
    cluster.setDirectory({ ...THREE, b: { status: 'left' }, c: { status: 'left' } });
    await cluster.clock.advance(0);
    expect(cluster.changes).toEqual(['remove b', 'remove c']);
    cluster.refusal = undefined;
    await cluster.clock.advance(10_000);
    expect(cluster.changes).toEqual(['remove b', 'remove c', 'remove b', 'remove c']);
    cluster.autopilot.close();
  });

  it.each([undefined, new Error('refused')])('keeps a server that returns during an earlier change (error: %s)', async (refusal) => {
    const cluster = await leading();
    cluster.refusal = refusal;
    cluster.setDirectory({ ...THREE, b: { status: 'left' }, c: { status: 'left' } });
    cluster.setDirectory({ ...THREE, b: { status: 'left' } });
    await cluster.clock.advance(0);
    expect(new Set(cluster.changes)).toEqual(new Set(['remove b']));
    cluster.autopilot.close();
  });

  it('does not add a server at the address of one that it could not remove', async () => {
    const cluster = await leading();
    cluster.refusal = new Error('too few voters have answered');
    cluster.setDirectory({ ...THREE, c: { status: 'left' }, d: { role: 'none', address: 'c:1' }, e: { role: 'none' } });
    await cluster.clock.advance(0);
    expect(cluster.changes).toEqual(['remove c', 'set e e:1 non-voter']);
    cluster.autopilot.close();
  });

  it('does not add a server for a minute after an operator has removed it', async () => {
    const cluster = await leading({ a: LEADER, b: { role: 'none', status: 'failed' } });
    cluster.autopilot.noteRemoved('b');
    cluster.setDirectory({ a: LEADER, b: { role: 'none' } });
    await cluster.clock.advance(50_000);
    expect(cluster.changes).toEqual([]);
    await cluster.clock.advance(20_000);
    expect(cluster.changes[0]).toBe('set b b:1 non-voter');
    cluster.autopilot.close();
  });

  it('sets the gauges of health and failure tolerance every two seconds', async () => {
    const cluster = await leading();
    expect(cluster.gauges).toEqual({ 'autopilot.healthy': 1, 'autopilot.failure_tolerance': 1 });
    expect(cluster.asked).toEqual(['b', 'c']);
    delete cluster.answers['c'];
    await cluster.clock.advance(12_000);
    expect(cluster.gauges).toEqual({ 'autopilot.healthy': 0, 'autopilot.failure_tolerance': 0 });
    expect(cluster.autopilot.state().Servers['c']).toMatchObject({ Healthy: false, LastContact: -1 });
    cluster.autopilot.close();
  });

  it('does not ask a server again while an earlier call to it is open', async () => {
    const cluster = await leading();
    delete cluster.answers['c'];
    await cluster.clock.advance(2000);
    const before = cluster.asked.filter((id) => id === 'c').length;
    await cluster.clock.advance(1999);
    expect(cluster.asked.filter((id) => id === 'c')).toHaveLength(before);
    await cluster.clock.advance(4000);
    expect(cluster.asked.filter((id) => id === 'c').length).toBeGreaterThan(before);
    cluster.autopilot.close();
  });

  it('makes no change after leadership is lost, and leaves no timer', async () => {
    const cluster = await leading();
    cluster.autopilot.stop();
    cluster.lead(false);
    expect(cluster.clock.pendingTimers).toBe(0);
    cluster.setDirectory({ ...THREE, c: { status: 'left' } });
    await cluster.clock.advance(60_000);
    expect(cluster.changes).toEqual([]);
  });
});

describe('autopilot on a follower', () => {
  it('watches the health of servers before it leads, and makes no change', async () => {
    const cluster = createAutopilotHarness({ a: { role: 'voter' }, b: LEADER, c: {} });
    for (const id of ['b', 'c']) cluster.answers[id] = {};
    cluster.autopilot.watch();
    cluster.setDirectory({ a: {}, b: LEADER, c: { status: 'left' } });
    await cluster.clock.advance(30_000);
    expect(cluster.asked.slice(0, 2)).toEqual(['b', 'c']);
    expect(cluster.changes).toEqual([]);
    cluster.autopilot.stop();
    expect(cluster.clock.pendingTimers).toBeGreaterThan(0);
    cluster.autopilot.close();
    expect(cluster.clock.pendingTimers).toBe(0);
  });
});
