import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { allowAll } from '@lictor/mesh/internal';
import { decode, type EdgeReport, type TrafficQuery, trafficReport } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ServerMember } from '../cluster/directory.ts';
import { createTestServer } from '../testing/server.ts';
import { InstanceCounts } from './instance-counts.ts';
import { COPY_METHOD, RELAY_METHOD } from './link.ts';
import { TrafficObserver } from './observer.ts';
import { TrafficStore } from './store.ts';
import { HOUR_MS, MINUTE_MS } from './window.ts';

const START = '2026-01-01T00:00:00.000Z';
const reportOf = (fields: Partial<EdgeReport>) => decode(trafficReport, { Edges: [{ Source: 'web', Destination: 'api', ...fields }] });

function startServers(...ids: string[]) {
  const clock = new FakeClock();
  const servers = new Map<string, TrafficObserver>();
  const cutOff = new Set<string>();
  const members = ids.map((id) => ({ id, rpcAddress: id, status: 'alive', featureLevel: id === 'old' ? 0 : 3 }) as ServerMember);
  const restart = (nodeId: string): void => {
    const call = async (address: string, method: string, request: unknown) => {
      if (cutOff.has(nodeId) || cutOff.has(address)) throw new Error('unreachable');
      return servers.get(address)?.answer(method, request);
    };
    const directory = { members: () => members, onChange: () => () => undefined };
    servers.get(nodeId)?.stop();
    servers.set(nodeId, new TrafficObserver({ nodeId, clock, logger: silentLogger, remote: { call }, directory }));
    servers.get(nodeId)?.start();
  };
  for (const id of ids) if (id !== 'old') restart(id);
  const context = { authorizer: allowAll, datacenter: 'dc1', noteFiltered: () => undefined };
  const list = (query: TrafficQuery = {}, id = 'a') => servers.get(id)!.list(query, context);
  const report = (fields: Partial<EdgeReport>, id = 'a') => servers.get(id)!.report(reportOf(fields));
  return { clock, cutOff, restart, list, report };
}

describe('observed traffic', () => {
  it('has counts, latency and series by minutes for an hour, and counts by hours for a week', async () => {
    const { clock, list, report } = startServers('a');
    report({ Allowed: 98, Errors: 3, Latency: [98] });
    await clock.advance(2 * MINUTE_MS);
    report({
      Source: 'WEB',
      Denied: 1,
      Audited: 2,
      Latency: [0, 0, 0, 0, 0, 0, 2],
      LastOutcome: 'denied',
      LastDenial: { Rule: '', Reason: 'default' },
    });
    const totals = { Allowed: 98, Denied: 1, Audited: 2, Errors: 3, FirstSeen: START, LastDenial: { Reason: 'default' } };
    expect(await list({ windowMs: 3 * MINUTE_MS, series: true })).toMatchObject({
      Since: START,
      Edges: [
        { ...totals, LatencyMs: { P50: 0.105, P99: 0.841 }, Series: { Calls: [0, 98, 0, 3], Errors: [0, 3, 0, 0], Denied: [0, 0, 0, 1] } },
      ],
    });
    expect(await list({ windowMs: 1 })).toMatchObject({ Since: '2026-01-01T00:01:00.000Z', Edges: [{ Allowed: 0, Denied: 1 }] });
    await clock.advance(168 * HOUR_MS);
    expect([await list(), await list({ windowMs: 168 * HOUR_MS })]).toMatchObject([{ Edges: [] }, { Edges: [totals] }]);
    await clock.advance(HOUR_MS);
    expect((await list({ windowMs: 168 * HOUR_MS })).Edges).toEqual([]);
    await expect(list({ windowMs: 169 * HOUR_MS })).rejects.toThrow('at most 168h');
  });

  it('shows one call for an edge whose connections are older than the window', async () => {
    const { clock, list, report } = startServers('a');
    report({ Allowed: 5 });
    await clock.advance(5 * HOUR_MS);
    report({});
    report({});
    const allowed = async (hours: number) => (await list({ windowMs: hours * HOUR_MS })).Edges[0]?.Allowed;
    expect([await allowed(1), await allowed(2), await allowed(6)]).toEqual([1, 1, 5]);
  });

  it("selects by either end, and keeps a peer's service apart from ours", async () => {
    const { list, report } = startServers('a');
    for (const ends of [{}, { SourcePeer: 'east' }, { Source: 'api', Destination: 'db' }]) report(ends);
    const count = async (query: TrafficQuery) => (await list(query)).Edges.length;
    expect([await count({ service: 'API' }), await count({ destination: 'api' }), await count({ source: 'web' })]).toEqual([3, 2, 1]);
  });

  it('refuses new edges at a limit until an old one has been quiet for an hour', async () => {
    const clock = new FakeClock();
    const store = new TrafficStore(clock, { edges: 3, edgesPerDestination: 2 });
    const add = (...pairs: string[]): string[] => {
      for (const [Source = '', Destination = ''] of pairs) store.add(reportOf({ Source, Destination }), clock.now());
      return Array.from(store.edges(), ([, { facts }]) => facts.Source + facts.Destination);
    };
    expect([add('ax', 'bx'), store.lostAtMs]).toEqual([['ax', 'bx'], undefined]);
    expect([add('cx', 'ay', 'az'), store.lostAtMs]).toEqual([['ax', 'bx', 'ay'], clock.now()]);
    await clock.advance(HOUR_MS + 1);
    expect(add('ax', 'cx', 'az')).toEqual(['ax', 'cx', 'az']);
  });

  it('is copied by a server that starts, which claims the earlier time only then', async () => {
    const { clock, list, report, restart } = startServers('a', 'b', 'c', 'old');
    await clock.advance(1000);
    for (let at = 0; at < 100; at++) report({ Source: `web-${at}`, Allowed: 7, Latency: [7] });
    await clock.advance(1000);
    const { Edges } = await list();
    for (const id of ['a', 'b', 'c']) {
      restart(id);
      expect(await list({}, id)).toMatchObject({ Since: new Date(clock.now()).toISOString(), Edges: [] });
      await clock.advance(1000);
      expect(await list({}, id)).toMatchObject({ Since: START, Edges });
    }
    expect([Edges.length, clock.pendingTimers]).toEqual([100, 0]);
  });

  it('has the edges of both sides after a partition', async () => {
    const { clock, list, report, cutOff } = startServers('a', 'b');
    await clock.advance(1000);
    cutOff.add('b');
    report({ Source: 'left', Allowed: 1 }, 'a');
    report({ Source: 'right', Allowed: 2 }, 'b');
    await clock.advance(10_000);
    cutOff.clear();
    const both = { Edges: [{ Allowed: 1 }, { Allowed: 2 }] };
    await expect.poll(() => clock.advance(2000).then(() => Promise.all([list({}, 'a'), list({}, 'b')]))).toMatchObject([both, both]);
  });

  it('has the calls to each instance on every server, for a quarter of an hour', async () => {
    const { clock, list, report } = startServers('a', 'b');
    await clock.advance(1000);
    const [one, two] = [
      { Node: 'n1', ID: 'api' },
      { Node: 'n2', ID: 'api' },
    ];
    report({ Instance: one, Allowed: 8, Denied: 5, Latency: [8] });
    report({ Instance: one, Source: 'shop', Audited: 1, Errors: 1, Latency: [0, 1] });
    report({ Instance: two, Allowed: 2 });
    report({ Allowed: 3 });
    report({ Instance: { Node: 'n'.repeat(257), ID: 'api' }, Allowed: 1 });
    const byInstance = (query: TrafficQuery = {}) => list({ destination: 'API', instances: true, ...query }, 'b');
    await expect
      .poll(() => clock.advance(100).then(() => byInstance()))
      .toMatchObject({
        InstancesPeriod: { Since: START, Truncated: false },
        Instances: [
          { ...one, Calls: 9, Errors: 1, Latency: [8, 1], LatencyMs: { P50: 0.105, P99: 0.149 } },
          { ...two, Calls: 2, Errors: 0, Latency: [] },
          { Calls: 4, Errors: 0, Latency: [] },
        ],
      });
    expect((await byInstance({ source: 'shop' })).Instances).toMatchObject([{ ...one, Calls: 1 }]);
    expect((await byInstance({ instances: false })).Instances).toBeUndefined();
    await expect(list({ instances: true })).rejects.toThrow('instances needs a destination');
    await clock.advance(16 * MINUTE_MS);
    expect(await byInstance()).toMatchObject({ InstancesPeriod: { Since: '2026-01-01T00:01:00.000Z' }, Instances: [] });
  });

  it('says that counts of instances are lost at a limit, and makes room when old ones expire', () => {
    const counts = new InstanceCounts(0, { tallies: 3, talliesPerDestination: 2 });
    const add = (minute: number, ...pairs: string[]) => {
      for (const [ID = '', Destination = ''] of pairs)
        counts.add(reportOf({ Destination, Instance: { Node: 'n', ID }, Allowed: 1 }).Edges[0]!, minute * MINUTE_MS);
      return ['x', 'y'].map((destination) => {
        const steps = counts.describe(destination, 0, minute * MINUTE_MS, () => 'named');
        let step = steps.next();
        while (!step.done) step = steps.next();
        return step.value.Instances.map(({ ID }) => ID).join('') + (step.value.InstancesPeriod.Truncated ? '!' : '');
      });
    };
    expect(add(0, 'ax', 'bx')).toEqual(['ab', '']);
    expect(add(0, 'cx', 'ay', 'by')).toEqual(['ab!', 'a!']);
    expect(add(16, 'cx', 'by', 'cy')).toEqual(['c', 'bc']);
  });

  it.each([COPY_METHOD, RELAY_METHOD])('does not offer %s to agents', async (method) => {
    const server = await createTestServer();
    onTestFinished(() => server.stop());
    await expect(server.port.call(method as never, {} as never)).rejects.toThrow('unknown RPC method');
  });
});
