import { silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { LictorError } from '@lictor/protocol/internal';
import { describe, expect, it, vi } from 'vitest';
import { type LeaderTask, RetriedTask } from '../consensus/leader-task.ts';
import { sessionsTable } from '../state/tables/kv.ts';
import { createScriptedConsensus } from '../testing/consensus.ts';
import { createTestStore } from '../testing/index.ts';
import { runWhileLeading } from './run-while-leading.ts';
import { SessionTtl } from './session-ttl.ts';
import { TombstoneGc } from './tombstone-gc.ts';

function setUp() {
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const test = createTestStore();
  const consensus = createScriptedConsensus((command) => test.apply(command.type, command.body, command.timeMs));
  return { clock, logger, metrics: silentMetrics, store: test.store, consensus, test };
}

const SESSION = {
  ID: 's',
  Name: '',
  Node: 'n',
  LockDelay: 0,
  Behavior: 'release' as const,
  TTL: '10s',
  NodeChecks: [],
  ServiceChecks: [],
  CreateIndex: 0,
  ModifyIndex: 0,
};

describe('the leader tasks', () => {
  it('start in order when leadership is gained, stop when it is lost, and leave no timer', async () => {
    const deps = setUp();
    const log: string[] = [];
    const task: LeaderTask = { start: () => void log.push('start'), stop: () => void log.push('stop') };
    const tombstones = new TombstoneGc({ ttlMs: 60_000, granularityMs: 10_000 }, deps);
    const leader = runWhileLeading([tombstones, task], deps);
    deps.consensus.lead(true);
    await leader.established();
    expect(log).toEqual(['start']);
    expect(deps.clock.pendingTimers).toBeGreaterThan(0);
    deps.consensus.lead(false);
    expect(log).toEqual(['start', 'stop']);
    expect(deps.clock.pendingTimers).toBe(0);
    leader.stop();
    deps.consensus.lead(true);
    expect(log).toEqual(['start', 'stop', 'stop']);
  });

  it('do not start after leadership was lost again', async () => {
    const deps = setUp();
    const log: string[] = [];
    let release = (): void => undefined;
    const slow: LeaderTask = { start: () => new Promise((resolve) => (release = resolve)), stop: () => undefined };
    const next: LeaderTask = { start: () => void log.push('start'), stop: () => undefined };
    const leader = runWhileLeading([slow, next], deps);
    deps.consensus.lead(true);
    const overtaken = leader.established();
    await deps.clock.advance(0);
    deps.consensus.lead(false);
    release();
    await overtaken;
    expect(log).toEqual([]);
    leader.stop();
  });

  it('start even when an earlier one fails', async () => {
    const deps = setUp();
    const log: string[] = [];
    const broken: LeaderTask = { start: () => Promise.reject(new Error('broken')), stop: () => undefined };
    const leader = runWhileLeading([broken, { start: () => void log.push('start'), stop: () => undefined }], deps);
    deps.consensus.lead(true);
    await leader.established();
    expect(log).toEqual(['start']);
    expect(deps.logger.lines.some((line) => line.level === 'error')).toBe(true);
    leader.stop();
  });
});

describe('RetriedTask', () => {
  it('is retried every five seconds until it succeeds or is stopped', async () => {
    const { clock, logger } = setUp();
    let attempts = 0;
    const step = new RetriedTask('a step', () => (++attempts < 3 ? Promise.reject(new Error('no')) : Promise.resolve()), { clock, logger });
    await step.start();
    await clock.advance(5000);
    expect(attempts).toBe(2);
    await clock.advance(60_000);
    expect(attempts).toBe(3);
    attempts = 0;
    step.stop();
    await step.start();
    step.stop();
    await clock.advance(60_000);
    expect(attempts).toBe(1);
  });
});

describe('SessionTtl', () => {
  it('tries to end a session until it succeeds, with pauses that grow from 10 to 160 s', async () => {
    const deps = setUp();
    deps.test.write((txn) => txn.put(sessionsTable, SESSION));
    const ttl = new SessionTtl(deps);
    deps.consensus.failWith = new Error('no leader');
    ttl.start();
    const attempts: number[] = [];
    for (const waitMs of [20_000, 10_000, 20_000, 40_000, 80_000, 160_000, 160_000]) {
      await deps.clock.advance(waitMs - 1);
      const before = deps.consensus.proposals.length;
      await deps.clock.advance(1);
      attempts.push(deps.consensus.proposals.length - before);
    }
    expect(attempts).toEqual([1, 1, 1, 1, 1, 1, 1]);
    ttl.stop();
    expect(deps.clock.pendingTimers).toBe(0);
  });

  it('refuses renewals while the end of the session is proposed, and accepts them after that has failed', async () => {
    const deps = setUp();
    deps.test.write((txn) => txn.put(sessionsTable, SESSION));
    let settle = (): void => undefined;
    const propose = (): Promise<never> =>
      new Promise((_resolve, reject) => (settle = () => reject(new LictorError('outcome-unknown', 'leadership was lost'))));
    const ttl = new SessionTtl({ ...deps, consensus: { ...deps.consensus, propose } });
    ttl.start();
    expect(ttl.isExpiring('s')).toBe(false);
    await deps.clock.advance(20_000);
    expect(ttl.isExpiring('s')).toBe(true);
    settle();
    await deps.clock.advance(0);
    expect(ttl.isExpiring('s')).toBe(false);
    ttl.stop();
  });

  it('cancels the timer of a destroyed session without reading the other sessions', () => {
    const deps = setUp();
    for (let at = 0; at < 100; at++) deps.test.write((txn) => txn.put(sessionsTable, { ...SESSION, ID: `s${at}` }));
    const ttl = new SessionTtl(deps);
    ttl.start();
    const reads = vi.spyOn(deps.store, 'table');
    deps.test.write((txn) => txn.remove(sessionsTable, 's7'));
    expect([ttl.active, deps.clock.pendingTimers]).toEqual([99, 99]);
    expect(reads.mock.calls.length).toBeLessThan(10);
    ttl.stop();
  });

  it('ignores renewals while another server leads', () => {
    const deps = setUp();
    const ttl = new SessionTtl(deps);
    ttl.touch('s', '10s');
    expect(ttl.active).toBe(0);
  });

  it('gives existing sessions their whole time when leadership is gained', async () => {
    const deps = setUp();
    deps.test.write((txn) => txn.put(sessionsTable, SESSION));
    const ttl = new SessionTtl(deps);
    ttl.start();
    expect(ttl.active).toBe(1);
    await deps.clock.advance(20_000);
    expect(deps.store.reader().peek(sessionsTable, 's')).toBeUndefined();
    ttl.stop();
  });
});

describe('TombstoneGc', () => {
  it('removes only tombstones older than the TTL, and proposes nothing without any', async () => {
    const deps = setUp();
    const gc = new TombstoneGc({ ttlMs: 60_000, granularityMs: 10_000 }, deps);
    gc.start();
    await deps.clock.advance(300_000);
    expect(deps.consensus.proposals).toEqual([]);
    const removeOne = (): void => {
      deps.test.write((txn) => txn.put(sessionsTable, SESSION));
      deps.test.write((txn) => txn.remove(sessionsTable, 's'));
      deps.test.write((txn) => txn.put(sessionsTable, { ...SESSION, ID: `${txn.index}` }));
      deps.test.write((txn) => txn.remove(sessionsTable, `${txn.index - 1}`));
    };
    removeOne();
    await deps.clock.advance(40_000);
    removeOne();
    expect(deps.store.tombstoneCount).toBe(3);
    await deps.clock.advance(40_000);
    expect(deps.store.tombstoneCount).toBe(2);
    await deps.clock.advance(60_000);
    expect(deps.store.tombstoneCount).toBe(0);
    gc.stop();
    expect(deps.clock.pendingTimers).toBe(0);
  });
});
