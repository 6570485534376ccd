import { describe, expect, it } from 'vitest';
import { SerfCluster } from '../testing/serf-cluster.ts';
import { hostAddress } from '../testing/driven-swim.ts';
import type { SerfEffects, SerfEvent } from './effects.ts';
import { encodeSerfMessage } from '../wire/serf-codec.ts';

const HOUR_MS = 3_600_000;
const text = (payload: Uint8Array): string => new TextDecoder().decode(payload);
const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);

describe('statuses', () => {
  it('change from leaving to left, never to failed, when a member leaves', () => {
    const cluster = new SerfCluster({ seed: 1, nodes: 8 }).formed().do('n3', (core, nowMs) => core.leave(nowMs));
    expect(cluster.sim.until(() => cluster.statuses('n3').includes('leaving'), 2000, 10)).toBe(true);
    expect(cluster.sim.until(() => cluster.core('n3').leaveStep === 'gone', 15_000)).toBe(true);
    expect(cluster.events('n3').at(-1)).toEqual({ type: 'departed' });
    cluster.sim.kill('n3');
    cluster.pass(30_000);
    expect(cluster.statuses('n3')).toEqual(['left']);
    expect(cluster.membership('n1', 'n3')).toEqual(['join', 'leave']);
  });

  it('let the only member of a pool leave at once', () => {
    const cluster = new SerfCluster({ seed: 2, nodes: 1 }).do('n1', (core, nowMs) => core.leave(nowMs));
    cluster.pass(1);
    expect(cluster.core('n1').leaveStep).toBe('gone');
  });

  it('change from failed to alive when a member can be reached again', () => {
    const cluster = new SerfCluster({ seed: 3, nodes: 10 }).formed();
    cluster.sim.network.partition(1, [cluster.sim.node('n4').address]);
    cluster.pass(60_000);
    expect(cluster.statuses('n4')).toEqual(['failed']);
    cluster.sim.network.heal();
    expect(cluster.sim.until(() => String(cluster.statuses('n4')) === 'alive', 20 * 60_000)).toBe(true);
  });

  it('recover without help after a partition', () => {
    const cluster = new SerfCluster({ seed: 4, nodes: 12 }).formed();
    cluster.sim.network.partition(
      1,
      ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => cluster.sim.node(name).address),
    );
    cluster.pass(90_000);
    expect(
      cluster
        .core('n1')
        .members()
        .filter(({ status }) => status === 'failed'),
    ).toHaveLength(7);
    cluster.sim.network.heal();
    const isOne = (): boolean => cluster.sim.up.every(({ core }) => core.members().every(({ status }) => status === 'alive'));
    expect(cluster.sim.until(isOne, 5 * 60_000)).toBe(true);
  });
});

describe('reaping', () => {
  it('removes a member after the time in its tag rc_tm, if that is a duration', () => {
    const cluster = new SerfCluster({ seed: 5, nodes: 3 }).formed();
    cluster.do('n2', (core, nowMs) => core.setTags({ rc_tm: '2m' }, nowMs));
    cluster.do('n3', (core, nowMs) => core.setTags({ rc_tm: 'soon' }, nowMs));
    cluster.pass(5000).sim.kill('n2');
    cluster.sim.kill('n3');
    cluster.pass(110_000);
    expect(cluster.core('n1').member('n2')?.status).toBe('failed');
    cluster.pass(120_000);
    expect([cluster.core('n1').member('n2'), cluster.core('n1').member('n3')?.status]).toEqual([undefined, 'failed']);
  });

  it('removes failed members after 72 hours and those that left after 24', () => {
    const cluster = new SerfCluster({
      seed: 5,
      nodes: 3,
      serf: { probeIntervalMs: 60_000, pushPullIntervalMs: HOUR_MS, reconnectIntervalMs: HOUR_MS },
    });
    cluster.formed().do('n2', (core, nowMs) => core.leave(nowMs));
    cluster.pass(20_000).sim.kill('n2');
    cluster.sim.kill('n3');
    cluster.pass(HOUR_MS);
    expect(cluster.core('n1').member('n3')?.status).toBe('failed');
    cluster.pass(22.9 * HOUR_MS);
    expect(cluster.core('n1').member('n2')?.status).toBe('left');
    cluster.pass(0.2 * HOUR_MS);
    expect(cluster.core('n1').member('n2')).toBeUndefined();
    cluster.pass(47.8 * HOUR_MS);
    expect(cluster.core('n1').member('n3')?.status).toBe('failed');
    cluster.pass(1.5 * HOUR_MS);
    expect(
      cluster
        .core('n1')
        .members()
        .map(({ name }) => name),
    ).toEqual(['n1']);
    expect(cluster.membership('n1', 'n3')).toEqual(['join', 'failed', 'reap']);
    expect(cluster.core('n1').nodes.map(({ name }) => name)).toEqual(['n1']);
  });
});

describe('force-leave', () => {
  it('marks a failed member as left, on all members', () => {
    const cluster = new SerfCluster({ seed: 6, nodes: 6 }).formed();
    cluster.sim.kill('n6');
    cluster
      .pass(40_000)
      .do('n1', (core, nowMs) => core.forceLeave('n6', false, nowMs))
      .pass(3000);
    expect(cluster.statuses('n6')).toEqual(['left']);
    cluster.do('n2', (core, nowMs) => core.forceLeave('n6', true, nowMs)).pass(3000);
    expect(cluster.statuses('n6')).toEqual([undefined]);
  });

  it("reaches all members when its sender has missed the member's last join", () => {
    const cluster = new SerfCluster({ seed: 6, nodes: 6 }).formed();
    cluster.sim.network.partition(1, [cluster.sim.node('n1').address]);
    cluster.do('n6', (core, nowMs) => core.announceJoin(nowMs)).pass(1500);
    cluster.sim.kill('n6');
    cluster.sim.network.heal();
    cluster.do('n1', (core, nowMs) => core.forceLeave('n6', false, nowMs)).pass(120_000);
    expect(cluster.statuses('n6')).toEqual(['left']);
  });

  it('with prune removes a member whose failure is detected only later', () => {
    const cluster = new SerfCluster({ seed: 16, nodes: 6 }).formed();
    cluster.sim.kill('n6');
    cluster.do('n1', (core, nowMs) => core.forceLeave('n6', true, nowMs)).pass(40_000);
    expect(cluster.statuses('n6')).toEqual([undefined]);
    expect(cluster.membership('n2', 'n6')).toEqual(['join', 'leave', 'reap']);
  });

  it('with prune does not affect a living member, nor its later failure', () => {
    const cluster = new SerfCluster({ seed: 17, nodes: 6 }).formed();
    cluster.do('n1', (core, nowMs) => core.forceLeave('n5', true, nowMs)).pass(5000);
    expect(cluster.statuses('n5')).toEqual(['alive']);
    cluster.sim.kill('n5');
    cluster.pass(40_000);
    expect(cluster.statuses('n5')).toEqual(['failed']);
  });

  it('does not affect a living member, which contradicts it', () => {
    const cluster = new SerfCluster({ seed: 7, nodes: 6 }).formed();
    cluster.do('n1', (core, nowMs) => core.forceLeave('n5', false, nowMs)).pass(5000);
    expect(cluster.statuses('n5')).toEqual(['alive']);
  });

  it('with prune does not keep an isolated member from returning', () => {
    const cluster = new SerfCluster({ seed: 8, nodes: 6 }).formed();
    cluster.sim.network.partition(1, [cluster.sim.node('n6').address]);
    cluster
      .pass(40_000)
      .do('n1', (core, nowMs) => core.forceLeave('n6', true, nowMs))
      .pass(5000);
    cluster.sim.network.heal();
    expect(cluster.sim.until(() => String(cluster.statuses('n6')) === 'alive', 10 * 60_000)).toBe(true);
    cluster.pass(60_000);
    expect(cluster.statuses('n6')).toEqual(['alive']);
  });
});

describe('user events', () => {
  const eventNames = (cluster: SerfCluster, member: string): string[] =>
    cluster.events(member).flatMap((event) => (event.type === 'user-event' ? [event.event.name] : []));

  it('reach every member exactly once despite lost datagrams', () => {
    const cluster = new SerfCluster({ seed: 9, nodes: 30, network: { lossRate: 0.2 } }).formed();
    cluster.do('n7', (core, nowMs) => core.userEvent('deploy', bytes('v2'), false, nowMs)).pass(90_000);
    const counts = cluster.sim.nodes.map(({ name }) => cluster.events(name).filter(({ type }) => type === 'user-event').length);
    expect(new Set(counts)).toEqual(new Set([1]));
  });

  it('have increasing Lamport times across members', () => {
    const cluster = new SerfCluster({ seed: 10, nodes: 3 }).formed();
    for (const name of ['n1', 'n2', 'n3', 'n1'])
      cluster.do(name, (core, nowMs) => core.userEvent('e', bytes(name), false, nowMs)).pass(2000);
    const times = cluster.events('n2').flatMap((event) => (event.type === 'user-event' ? [event.event.time] : []));
    expect(times).toEqual([1, 2, 3, 4]);
  });

  it('from before a join are delivered unless the member ignores them', () => {
    for (const ignoresOldEvents of [false, true]) {
      const cluster = new SerfCluster({ seed: 11, nodes: 2, serf: { ignoresOldEvents } }).formed();
      cluster.do('n1', (core, nowMs) => core.userEvent('old', bytes(''), false, nowMs)).pass(3000);
      cluster.sim.add('late', '10.9.0.1:8301').join(cluster.sim.node('n1').address);
      cluster
        .pass(5000)
        .do('n1', (core, nowMs) => core.userEvent('new', bytes(''), false, nowMs))
        .pass(3000);
      expect(eventNames(cluster, 'late')).toEqual(ignoresOldEvents ? ['new'] : ['old', 'new']);
    }
  });

  it('are not replayed to a restarted member that the pool contacts before it has joined', () => {
    const cluster = new SerfCluster({ seed: 11, nodes: 3, serf: { ignoresOldEvents: true } }).formed();
    cluster.do('n1', (core, nowMs) => core.userEvent('old', bytes(''), false, nowMs)).pass(5000);
    cluster.sim.kill('n3');
    cluster.sim.add('n3', cluster.sim.node('n3').address);
    expect(cluster.sim.until(() => cluster.core('n3').members().length === 3, HOUR_MS)).toBe(true);
    cluster.do('n1', (core, nowMs) => core.userEvent('new', bytes(''), false, nowMs)).pass(60_000);
    expect(eventNames(cluster, 'n3')).toEqual(['old', 'new']);
  });

  it('reach a member that has missed them during a partition', () => {
    const cluster = new SerfCluster({ seed: 11, nodes: 3, serf: { ignoresOldEvents: true } }).formed();
    cluster.sim.network.partition(1, [cluster.sim.node('n3').address]);
    cluster.do('n1', (core, nowMs) => core.userEvent('deploy', bytes(''), false, nowMs)).pass(180_000);
    cluster.sim.network.heal();
    cluster.pass(180_000);
    expect(eventNames(cluster, 'n3')).toEqual(['deploy']);
  });

  it('that may be coalesced are delivered once per name, with the last payload', () => {
    const cluster = new SerfCluster({ seed: 12, nodes: 2, serf: { coalesceMs: 3000, quiescentMs: 1000 } }).formed();
    for (const value of ['1', '2', '3']) cluster.do('n1', (core, nowMs) => core.userEvent('reload', bytes(value), true, nowMs)).pass(300);
    cluster.do('n1', (core, nowMs) => core.userEvent('now', bytes('x'), false, nowMs)).pass(5000);
    const seen = cluster
      .events('n2')
      .flatMap((event) => (event.type === 'user-event' ? [`${event.event.name} ${text(event.event.payload)}`] : []));
    expect(seen).toEqual(['now x', 'reload 3']);
  });

  it('have a size limit', () => {
    const cluster = new SerfCluster({ seed: 13, nodes: 1 });
    expect(() => cluster.core('n1').userEvent('e', new Uint8Array(512), false, 0)).toThrow(
      'user event exceeds configured limit of 512 bytes',
    );
  });
});

describe('queries', () => {
  const ask = (
    cluster: SerfCluster,
    more: { nodes?: string[]; tags?: Record<string, string>; wantsAck?: boolean; relays?: number },
  ): SerfEvent[] => {
    for (const { name } of cluster.sim.nodes) {
      const answered = new Set<number>();
      cluster.sim.time.every(
        () => 20,
        () => {
          for (const event of cluster.events(name)) {
            if (event.type !== 'query' || answered.has(event.query.token)) continue;
            answered.add(event.query.token);
            cluster.do(name, (core, nowMs) => core.respond(event.query.token, bytes(`from ${name}`), nowMs));
          }
        },
      );
    }
    cluster.do('n1', (core, nowMs) => void core.query({ name: 'who', payload: bytes(''), ...more }, nowMs)).pass(15_000);
    return cluster.events('n1').filter(({ type }) => type === 'response' || type === 'ack' || type === 'query-done');
  };
  const responders = (events: readonly SerfEvent[]): string[] =>
    events.flatMap((event) => (event.type === 'response' ? [event.response.from] : [])).toSorted();

  it('collect one answer from each member and end after their timeout', () => {
    const events = ask(new SerfCluster({ seed: 14, nodes: 5 }).formed(), { wantsAck: true });
    expect(responders(events)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
    expect(events.filter(({ type }) => type === 'ack')).toHaveLength(5);
    expect(events.at(-1)?.type).toBe('query-done');
  });

  it('reach only the named members, or those whose tags match', () => {
    expect(responders(ask(new SerfCluster({ seed: 15, nodes: 5 }).formed(), { nodes: ['n2', 'n5'] }))).toEqual(['n2', 'n5']);
    const cluster = new SerfCluster({ seed: 16, nodes: 5 }).formed();
    cluster.do('n4', (core, nowMs) => core.setTags({ role: 'web' }, nowMs));
    expect(responders(ask(cluster, { tags: { role: 'web' } }))).toEqual(['n4']);
  });

  it('are also answered through relays when datagrams are lost, and each answer counts once', () => {
    const cluster = new SerfCluster({ seed: 17, nodes: 12, network: { lossRate: 0.3 } }).formed();
    const from = responders(ask(cluster, { relays: 4 }));
    expect(from).toEqual([...new Set(from)]);
    expect(from.length).toBeGreaterThanOrEqual(11);
  });

  it('have size limits for requests and responses', () => {
    const cluster = new SerfCluster({ seed: 18, nodes: 1 });
    expect(() => cluster.core('n1').query({ name: 'q', payload: new Uint8Array(1024) }, 0)).toThrow('query exceeds limit of 1024 bytes');
    cluster.do('n1', (core, nowMs) => void core.query({ name: 'q', payload: bytes('') }, nowMs));
    const query = cluster.events('n1').find(({ type }) => type === 'query');
    const token = query?.type === 'query' ? query.query.token : 0;
    expect(() => cluster.core('n1').respond(token, new Uint8Array(1024), 0)).toThrow('response exceeds limit of 1024 bytes');
    cluster.core('n1').respond(token, bytes('once'), 0);
    expect(() => cluster.core('n1').respond(token, bytes('twice'), 0)).toThrow('past the deadline');
  });

  it('that other members would drop are refused at once', () => {
    const { sim } = new SerfCluster({ seed: 23, nodes: 1 });
    const { core } = sim.node('n1');
    for (const bad of [{ relays: 17 }, { timeoutMs: 1e10 }, { tags: { 'a\nb': 'c' } }, { nodes: [''] }]) {
      expect(() => core.query({ name: 'q', payload: bytes(''), ...bad }, 0)).toThrow(expect.objectContaining({ code: 'invalid' }));
    }
    expect(() => core.userEvent('a\nb', bytes(''), false, 0)).toThrow(expect.objectContaining({ code: 'invalid' }));
  });

  it('do not make members answer to an unknown address', () => {
    const cluster = new SerfCluster({ seed: 19, nodes: 3 }).formed();
    const forged = {
      type: 'query' as const,
      time: 9,
      id: 1,
      name: 'q',
      payload: bytes(''),
      nodes: [],
      tags: {},
      wantsAck: true,
      relays: 3,
      timeoutMs: 1000,
    };
    const before = cluster.sim.node('n2').traffic.datagrams;
    for (const [from, fromAddress] of [
      ['stranger', hostAddress('z')],
      ['n1', hostAddress('z')],
    ] as const) {
      const payload = encodeSerfMessage({ ...forged, from, fromAddress });
      cluster.do('n2', (core, nowMs) => core.receive(hostAddress('z'), [{ type: 'app', payload }], nowMs));
    }
    expect(cluster.events('n2').filter(({ type }) => type === 'query')).toEqual([]);
    expect(cluster.sim.node('n2').traffic.datagrams).toBe(before);
  });
});

describe('names', () => {
  it('that two members claim stay with the one that most members know', () => {
    const cluster = new SerfCluster({ seed: 20, nodes: 6, serf: { resolvesNameConflicts: true } }).formed();
    const lostBy = new Set<object>();
    const look = cluster.sim.onEffects;
    cluster.sim.onEffects = (node, effects) => {
      if ('serf' in effects && (effects as SerfEffects).serf.some(({ type }) => type === 'name-lost')) lostBy.add(node);
      look?.(node, effects);
    };
    const { address } = cluster.sim.node('n1');
    const twin = cluster.sim.add('n3', '10.9.0.1:8301', { id: 'another' });
    // This member has passed the check at a join because its pool was separate and is merged only now.
    const alive = {
      type: 'alive' as const,
      node: 'n1',
      incarnation: 1,
      id: 'id-of-n1',
      address,
      tags: {},
      versions: { min: 1, max: 1, current: 1 },
    };
    twin.command((core, nowMs) => core.receive(address, [alive], nowMs));
    for (const name of ['n1', 'n2', 'n4']) {
      const own = {
        type: 'alive' as const,
        node: 'n3',
        incarnation: 1,
        id: 'id-of-n3',
        address: '10.0.0.3:8301',
        tags: {},
        versions: alive.versions,
      };
      twin.command((core, nowMs) => core.receive(cluster.sim.node(name).address, [own], nowMs));
    }
    cluster.pass(30_000);
    const lost = cluster.sim.nodes.filter((node) => node.core.self.name === 'n3').map((node) => [node === twin, lostBy.has(node)]);
    expect(lost).toEqual([
      [false, false],
      [true, true],
    ]);
    expect(cluster.core('n1').member('n3')?.address).toBe('10.0.0.3:8301');
  });
});

describe('invalid application messages of a peer', () => {
  it('are dropped without further effect', () => {
    const cluster = new SerfCluster({ seed: 21, nodes: 2 }).formed();
    cluster.do('n1', (core, nowMs) => core.receive(hostAddress('z'), [{ type: 'app', payload: Uint8Array.of(0x93, 0xff) }], nowMs));
    expect(cluster.sim.notices.get('malformed-app')).toBe(1);
    expect(cluster.core('n1').members()).toHaveLength(2);
  });
});
