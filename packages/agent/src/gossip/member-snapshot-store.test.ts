import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { Member } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { rejoin, type RejoinDeps } from './member-snapshot-store.ts';

function setUp(known: number, answers: (address: string) => boolean) {
  const asked: (readonly string[])[] = [];
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const aborter = new AbortController();
  let company = 0;
  const alive: Member = { name: 'm', id: '', address: '', tags: {}, status: 'alive', protocolVersion: 1 };
  const pool: RejoinDeps['pool'] = {
    members: () => Array.from({ length: 1 + company }, () => alive),
    join: async (addresses) => {
      asked.push(addresses);
      return { joined: addresses.filter(answers).length, failures: [] };
    },
  };
  const members = new Map(Array.from({ length: known }, (_, number) => [`n${number}`, `10.0.0.${number}:8301`]));
  let isOver = false;
  const run = rejoin(
    { members, hasLeft: false },
    { clock, random: { ...seededRandom(3), float: () => 0 }, logger, pool },
    aborter.signal,
  ).then(() => (isOver = true));
  return { asked, clock, aborter, run, isOver: () => isOver, join: () => (company = 1) };
}

describe('an agent that rejoins the members it knew', () => {
  it('asks several at once, and then others until one answers', async () => {
    const { asked, run } = setUp(20, (address) => address === '10.0.0.5:8301');
    await run;
    expect(asked.flat()).toContain('10.0.0.5:8301');
    expect(asked.every((some) => some.length <= 8)).toBe(true);
    expect(new Set(asked.flat()).size).toBe(asked.flat().length);
  });

  it('retries with growing pauses until another member is known', async () => {
    const { asked, clock, isOver, join } = setUp(1, () => false);
    const atS: number[] = [];
    for (let second = 0; second < 1200; second++) {
      const before = asked.length;
      await clock.advance(1000);
      if (asked.length > before) atS.push(second + 1);
    }
    expect([asked.length, atS]).toEqual([7, [30, 90, 210, 450, 750, 1050]]);
    expect(isOver()).toBe(false);
    join();
    await clock.advance(300_000);
    expect([asked.length, isOver(), clock.pendingTimers]).toEqual([7, true, 0]);
  });

  it('stops with the agent', async () => {
    const { clock, aborter, run } = setUp(1, () => false);
    await clock.advance(1);
    aborter.abort();
    await run;
    expect(clock.pendingTimers).toBe(0);
  });

  it('does nothing when no member was known', async () => {
    const { asked, run } = setUp(0, () => true);
    await run;
    expect(asked).toEqual([]);
  });
});
