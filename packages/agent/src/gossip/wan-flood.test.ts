import type { MembershipEvent } from '@lictor/gossip';
import type { Member, MemberStatus } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { floodLeave } from './wan-flood.ts';

const member = (role: string, status: MemberStatus): Member => ({
  name: 's2',
  id: '',
  address: '127.0.0.2:8301',
  tags: { role },
  status,
  protocolVersion: 1,
});

describe('a member that is gone from the LAN pool', () => {
  it.each([
    ['a server that was forced to leave', 'leave', 'consul', 'failed', ['s2.dc1 leaves']],
    ['a server that was pruned', 'reap', 'consul', 'left', ['s2.dc1 is pruned']],
    ['a server that has left both pools itself', 'leave', 'consul', 'left', []],
    ['a server that failed', 'failed', 'consul', 'failed', []],
    ['a client', 'reap', 'node', 'failed', []],
    ['a server that the WAN pool does not know', 'reap', 'consul', undefined, []],
  ] as const)('in the WAN pool: %s', (_, type, role, wanStatus, expected) => {
    const done: string[] = [];
    let tell = (_event: MembershipEvent): void => undefined;
    const onEvent = (listener: typeof tell): (() => void) => {
      tell = listener;
      return () => undefined;
    };
    const wan = {
      member: () => (wanStatus === undefined ? undefined : member(role, wanStatus)),
      forceLeave: (name: string, { prune }: { readonly prune?: boolean } = {}) =>
        void done.push(`${name} ${prune === true ? 'is pruned' : 'leaves'}`),
    };
    floodLeave({ onEvent }, wan, (name) => `${name}.dc1`);
    tell({ type, member: member(role, 'left') });
    expect(done).toEqual(expected);
  });
});
