import type { AgentPool } from '@lictor/api/internal';
import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { Member, MemberStatus } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { testMember } from '../testing/pool.ts';
import { NO_JITTER } from '../testing/random.ts';
import { findServers } from './retry-join.ts';

class World {
  readonly clock = new FakeClock();
  readonly asked: { readonly atMs: number; readonly addresses: readonly string[] }[] = [];
  readonly end: () => void;
  members: Member[];
  #tell = (): void => undefined;

  constructor(...statuses: readonly MemberStatus[]) {
    this.members = statuses.map((status, at) =>
      testMember({ name: `s${at}`, address: `10.0.0.${at}:8301`, tags: { role: 'consul' }, status }),
    );
    const pool: Pick<AgentPool, 'members' | 'onChange' | 'join'> = {
      members: () => this.members,
      onChange: (listener) => {
        this.#tell = listener;
        return () => (this.#tell = () => undefined);
      },
      join: (addresses) => {
        this.asked.push({ atMs: this.clock.monotonic(), addresses });
        return Promise.resolve({ joined: 0, failures: [] });
      },
    };
    const { clock } = this;
    this.end = findServers({
      clock,
      random: NO_JITTER,
      logger: silentLogger,
      pool,
      addresses: ['seed'],
      defaultPort: 8301,
      intervalMs: 30_000,
    });
  }

  become(...statuses: readonly MemberStatus[]): void {
    this.members = this.members.map((member, at) => ({ ...member, status: statuses[at] ?? member.status }));
    this.#tell();
  }
}

describe('a client without servers', () => {
  it('does not search while one is alive', async () => {
    const world = new World('failed', 'alive');
    await world.clock.advance(3_600_000);
    expect(world.asked).toEqual([]);
  });

  it('searches soon, at their last and at the configured addresses, with growing pauses', async () => {
    const world = new World('alive', 'alive');
    await world.clock.advance(10_000);
    world.become('failed', 'left');
    await world.clock.advance(100_000);
    expect(world.asked[0]).toEqual({ atMs: 11_000, addresses: ['seed:8301', '10.0.0.0:8301', '10.0.0.1:8301'] });
    expect(world.asked.map(({ atMs }) => atMs - 10_000)).toEqual([1000, 3000, 7000, 15_000, 31_000, 61_000, 91_000]);
  });

  it('stops when one is back, and begins again soon when that one fails', async () => {
    const world = new World('failed');
    await world.clock.advance(8000);
    world.become('alive');
    const before = world.asked.length;
    await world.clock.advance(60_000);
    expect(world.asked).toHaveLength(before);
    world.become('failed');
    await world.clock.advance(1000);
    expect(world.asked).toHaveLength(before + 1);
    world.end();
    await world.clock.advance(60_000);
    expect(world.asked).toHaveLength(before + 1);
    expect(world.clock.pendingTimers).toBe(0);
  });
});
