import { describe, expect, it } from 'vitest';
import { aliveOf, DrivenSwim, hostAddress } from '../testing/driven-swim.ts';
import type { MemberRecord } from './message.ts';

const OTHERS = Array.from({ length: 5000 }, (_, at) => aliveOf(`n${at}`, { address: `10.1.${at >> 8}.${at & 255}:8301` }));
const TABLE: readonly MemberRecord[] = OTHERS.map((alive) => ({ ...alive, state: 'alive' }));

function joined(members: readonly MemberRecord[]): DrivenSwim {
  const driven = new DrivenSwim();
  for (const { id } of ['b', 'c'].map((server) => driven.join(hostAddress(server))))
    driven.core.streamAnswered(id, { type: 'push-pull', from: 'b', join: true, members, app: new Uint8Array(0) }, 0);
  return driven;
}

describe('a member of a large pool', () => {
  it('broadcasts only itself after it has joined', () => {
    const { core } = joined(TABLE);
    expect([core.live, core.queued, core.self.incarnation]).toEqual([5001, 1, 1]);
  });

  it.each(['alive', 'suspect', 'dead'] as const)('sends one new incarnation to those that it joins, if they have it as %s', (state) => {
    const { datagrams } = joined([...TABLE, { ...aliveOf('a'), state }]).core.takeEffects();
    const announced = datagrams.map(({ to, messages }) => [to, messages[0]]);
    expect(announced).toEqual(['b', 'c'].map((server) => [hostAddress(server), aliveOf('a', { incarnation: 2 })]));
  });

  it('does not suspect a member that has returned during its probe', () => {
    const driven = new DrivenSwim({ peers: ['b'] });
    driven.passUntilSent('ping');
    driven.receive(aliveOf('b', { incarnation: 2 })).pass(1000);
    expect(driven.notices.map(({ type }) => type)).toContain('probe-failed');
    expect(driven.state('b')).toBe('alive');
  });

  it('refutes in its next datagram, although its queue is full', () => {
    const driven = new DrivenSwim();
    for (const alive of OTHERS) driven.receive(alive);
    driven.receive({ type: 'suspect', node: 'a', incarnation: 1, from: 'n1' }).receive({ type: 'ping', seq: 1, node: 'a', from: 'n1' });
    expect(driven.packets[0]?.messages).toContainEqual(aliveOf('a', { incarnation: 2 }));
  });
});
