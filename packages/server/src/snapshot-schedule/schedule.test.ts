import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { silentMetrics, sleep } from '@lictor/base';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ServerConfig } from '../config.ts';
import { FEATURE_LEVEL_RAISE, readScheduleStatus } from '../fsm/commands/system.ts';
import { createTestServer } from '../testing/server.ts';
import { ATTEMPT_TIMEOUT_MS, findOwnFiles, nameOf, prefixOf, selectExpired } from './schedule.ts';
import type { SnapshotDestination } from './types.ts';

const INTERVAL_MS = 60_000;
const OUTCOME = /^(?:saved and verified a snapshot|a scheduled snapshot failed)$/;

class MemoryDestination implements SnapshotDestination {
  readonly files = new Map<string, Uint8Array>();
  locate = (name: string): string => `memory/${name}`;
  put = async (name: string, archive: Uint8Array): Promise<void> => void this.files.set(name, archive);
  get = async (name: string): Promise<AsyncIterable<Uint8Array>> => Readable.from([this.files.get(name)]);
  list = async (prefix: string): Promise<string[]> => [...this.files.keys()].filter((name) => name.startsWith(prefix));
  delete = async (name: string): Promise<void> => void this.files.delete(name);
}

/** Starts a server with a schedule, and waits for its first snapshot. */
async function startScheduled(retain: number, config: Partial<ServerConfig> = {}) {
  const destination = new MemoryDestination();
  const gauges = new Map<string, number>();
  const metrics = { ...silentMetrics, setGauge: (name: string, value: number) => void gauges.set(name, value) };
  // A leader without other servers needs no heartbeats, and each of them would be a step of the clock.
  const raftTiming = { heartbeatMs: 30_000, electionTimeoutMs: 300_000, leaseMs: 150_000 };
  const server = await createTestServer(
    { raftTiming, ...config },
    { metrics, snapshotPlan: { intervalMs: INTERVAL_MS, retain, destination } },
  );
  onTestFinished(() => server.stop());
  const status = () => readScheduleStatus(server.store.reader());
  const attempts = (): number => server.logger.lines.filter(({ message }) => OUTCOME.test(message)).length;
  /** Moves the clock to the next attempt, and waits until its outcome is replicated. */
  const attemptAfter = async (delayMs: number): Promise<void> => {
    const before = JSON.stringify(status());
    await server.clock.advance(delayMs);
    await until(() => JSON.stringify(status()) !== before);
  };
  /** Waits without moving the clock, and fires the timers that are due meanwhile. */
  const attemptsReach = (count: number) => until(() => server.clock.advance(0).then(() => attempts() === count));
  await attemptsReach(1);
  await until(() => status().last !== null || config.featureLevel !== undefined);
  /** A restore stops the leader's tasks and starts them again, as a change of leader does. */
  const restore = async (): Promise<void> => {
    await server.port.call('Snapshot.Restore', { archive: [...destination.files.values()][0] ?? new Uint8Array() });
  };
  return { server, destination, gauges, status, attemptsReach, attemptAfter, restore, names: () => [...destination.files.keys()] };
}

describe('the schedule of snapshots', () => {
  it('takes one at once and one in each interval, and keeps the newest', async () => {
    const { names, attemptAfter, status, server, gauges } = await startScheduled(2);
    expect(names()).toEqual([expect.stringMatching(/^lictor-dc1-[0-9a-f]{8}-20260101T000000Z-\d+\.snap$/)]);
    await attemptAfter(INTERVAL_MS);
    await attemptAfter(INTERVAL_MS);
    expect(names()).toEqual([expect.stringContaining('T000100Z'), expect.stringContaining('T000200Z')]);
    expect(status()).toEqual({ last: { location: `memory/${names()[1]}`, takenAtMs: server.clock.now() }, failures: 0, error: '' });
    await server.clock.advance(30_000);
    expect(['age', 'interval', 'failures'].map((name) => gauges.get(`snapshot.scheduled.${name}`))).toEqual([30, 60, 0]);
  });

  it('neither lists nor deletes when it keeps all', async () => {
    const { names, attemptAfter, destination, status } = await startScheduled(0);
    destination.list = () => Promise.reject(new Error('access denied'));
    await attemptAfter(INTERVAL_MS);
    expect([names().length, status().failures]).toEqual([2, 0]);
  });

  it.each([
    ['differs from what was written', (bytes: Uint8Array) => bytes.map((byte, at) => (at === 100 ? byte ^ 1 : byte))],
    ['differs from what was written', (bytes: Uint8Array) => Buffer.concat([bytes, Buffer.of(0)])],
    ['has only 100 of', (bytes: Uint8Array) => bytes.subarray(0, 100)],
  ])('deletes a copy that %s, keeps the older one, and tries again soon', async (cause, damage) => {
    const { names, attemptAfter, destination, status, server, gauges } = await startScheduled(1);
    const [good, { last }, { put }] = [names(), status(), destination];
    destination.put = (name, archive) => put(name, damage(archive));
    await attemptAfter(INTERVAL_MS);
    await attemptAfter(10_000);
    expect(names()).toEqual(good);
    expect(status()).toEqual({
      last,
      failures: 2,
      error: expect.stringMatching(`^server: memory/.* failed its verification: it ${cause}`),
    });
    await server.clock.advance(10_000);
    expect([gauges.get('snapshot.scheduled.age'), gauges.get('snapshot.scheduled.failures')]).toEqual([80, 2]);

    destination.put = put;
    await attemptAfter(10_000);
    expect([names(), status().failures]).toEqual([[expect.stringContaining('T000130Z')], 0]);
  });

  it('reports a failure to delete, and does not take snapshots more often for it', async () => {
    const { attemptAfter, destination, status, server, names } = await startScheduled(1);
    destination.delete = () => Promise.reject(new Error('access denied'));
    await attemptAfter(INTERVAL_MS);
    expect(status()).toMatchObject({ last: { takenAtMs: server.clock.now() }, failures: 1, error: 'server: access denied' });
    await server.clock.advance(INTERVAL_MS - 1);
    await attemptAfter(1);
    expect(names().at(-1)).toContain('T000200Z');
  });

  it('waits for a slow destination while parts move', async () => {
    const { attemptAfter, destination, status, server } = await startScheduled(1);
    const called = Promise.withResolvers<void>();
    const stored = Promise.withResolvers<void>();
    const putStream = async (name: string, archive: AsyncIterable<Uint8Array>): Promise<void> => {
      const paused = sleep(server.clock, ATTEMPT_TIMEOUT_MS - 1);
      called.resolve();
      await paused;
      destination.files.set(name, await buffer(archive));
      const finished = sleep(server.clock, ATTEMPT_TIMEOUT_MS - 1);
      stored.resolve();
      await finished;
    };
    Object.assign(destination, { putStream });
    await server.clock.advance(INTERVAL_MS);
    await called.promise;
    await server.clock.advance(ATTEMPT_TIMEOUT_MS - 1);
    await stored.promise;
    await attemptAfter(ATTEMPT_TIMEOUT_MS - 1);
    expect(status().failures).toBe(0);
  });

  it('gives up on a destination that hangs', async () => {
    const { attemptAfter, destination, status, server } = await startScheduled(1);
    const called = Promise.withResolvers<void>();
    destination.put = () => new Promise(() => called.resolve());
    await server.clock.advance(INTERVAL_MS);
    await called.promise;
    await attemptAfter(ATTEMPT_TIMEOUT_MS);
    expect(status().error).toBe('server: memory/ did not answer within 15m0s');
  });

  it.each([
    ['its record', {}],
    ['the newest file while earlier versions prevent a record', { featureLevel: 3 }],
  ])('continues from %s', async (_source, config) => {
    const { server, restore, names, attemptsReach, status } = await startScheduled(5, config);
    await server.clock.advance(40_000);
    await restore();
    await server.clock.advance(20_000);
    await attemptsReach(2);
    expect(names()).toEqual([expect.stringContaining('T000000Z'), expect.stringContaining('T000100Z')]);
    expect(status().last === null).toBe('featureLevel' in config);
  });

  it('records a snapshot later when the feature level has come after it', async () => {
    const { server, status } = await startScheduled(5, { featureLevel: 3 });
    await server.consensus.propose({ type: FEATURE_LEVEL_RAISE, version: 1, timeMs: 0, body: { level: 4 } });
    await server.clock.advance(10_000);
    await until(() => status().last !== null);
  });

  it('is not postponed by a record from the future', async () => {
    const { server, restore, attemptsReach } = await startScheduled(5);
    server.clock.jumpWallClock(-86_400_000);
    await restore();
    await attemptsReach(2);
  });
});

describe('retention', () => {
  const prefix = prefixOf('dc1', 'ours');
  const own = (index: number, day = index): string => nameOf(prefix, Date.UTC(2026, 0, day), index);
  const expired = (names: readonly string[], verified: string, retain: number) =>
    selectExpired(findOwnFiles(prefix, names), verified, retain);

  it('leaves the files of other clusters and of people', () => {
    const others = [nameOf(prefixOf('dc1', 'theirs'), 0, 1), nameOf(prefixOf('dc2', 'ours'), 0, 1), 'consul-1.snap', `${prefix}keep.snap`];
    const copies = [`${own(1)}.bak`, `copy-${own(1)}`, `${own(1)}/inside`, `${own(1)}\n`];
    expect(expired([...others, ...copies, own(2), own(3)], own(3), 1)).toEqual([own(2)]);
  });

  it('orders by the index of the log, whatever the clocks have said', () => {
    expect(expired([own(9, 25), own(10, 20), own(11, 1), own(12, 2)], own(12, 2), 2)).toEqual([own(9, 25), own(10, 20)]);
  });

  it('keeps the verified snapshot even when it seems to be the oldest', () => {
    expect(expired([own(1), own(2), own(3)], own(1), 1)).toEqual([own(2), own(3)]);
  });

  it('deletes what a crash has left, and does not count it', () => {
    expect(expired([own(1), `${own(2)}.partial`, own(3)], own(3), 2)).toEqual([`${own(2)}.partial`]);
  });
});
