import type { AgentPool } from '@lictor/api/internal';
import type { Member } from '@lictor/protocol/internal';

/** A member of a gossip pool: a living client agent, unless the test says otherwise. */
export function testMember(fields: Partial<Member> & Pick<Member, 'name'>): Member {
  return { id: '', address: '127.0.0.1:8301', tags: { role: 'node' }, status: 'alive', protocolVersion: 1, ...fields };
}

/** A gossip pool without members, whose parts a test replaces. */
export function testPool(parts: Partial<AgentPool> = {}): AgentPool {
  return {
    members: () => [],
    onChange: () => () => undefined,
    join: () => Promise.resolve({ joined: 0, failures: [] }),
    forceLeave: () => undefined,
    sendUserEvent: () => undefined,
    onUserEvent: () => () => undefined,
    coordinate: () => ({ vec: [], error: 0, adjustment: 0, height: 0 }),
    stats: () => ({}),
    ...parts,
  };
}
