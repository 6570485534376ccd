import type { DeclaredUpstream, ListedService, TrafficEdge } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { labelOf } from './condition.ts';
import { groupServices, suggestGrouping } from './groups.ts';
import { buildMesh, edgesAround, type MeshSources, troubleFirst } from './mesh.ts';
import { buildScene, partsOf } from './scene.ts';
import { minutesOf } from './series.ts';

const PERIOD = { Since: '2026-03-02T10:00:00Z', Until: '2026-03-02T10:01:40Z', Truncated: false };

function calls(pair: string, fields: Partial<TrafficEdge> = {}): TrafficEdge {
  const [Source = '', Destination = ''] = pair.split('>');
  const seen = { FirstSeen: PERIOD.Since, LastSeen: PERIOD.Until, LastOutcome: 'allowed' } as const;
  return { Source, Destination, Protocol: 'http', Allowed: 100, Denied: 0, Audited: 0, Errors: 0, ...seen, ...fields };
}

const meshOf = (Edges: readonly TrafficEdge[], sources: Partial<MeshSources> = {}) =>
  buildMesh({ traffic: { ...PERIOD, Edges }, declared: [], listed: [], isListComplete: true, ...sources });
const declaring = (...Upstreams: DeclaredUpstream[]) => ({ declared: [{ Name: 'web', Upstreams }] });
const listing = (Name: string, ChecksCritical = 0) =>
  ({ Name, ChecksPassing: 1, ChecksWarning: 0, ChecksCritical, ConnectedWithProxy: true }) as ListedService;

describe('an edge', () => {
  it.each([
    [{ LatencyMs: { P50: 3, P99: 9 } }, undefined, 'plain calls: 1/s 3 ms'],
    [{ Errors: 87 }, undefined, 'bad errors: 87 % errors'],
    [{ Errors: 2 }, 'allowed', 'warn errors: 2 % errors'],
    [{ Allowed: 55, Denied: 45, LastOutcome: 'allowed' }, 'permissions', 'warn denials: 45 % denied'],
    [{ Allowed: 55, Denied: 45, LastOutcome: 'denied' }, 'permissions', 'warn denials: 45 % denied'],
    [{ Allowed: 0, Denied: 9 }, undefined, 'bad denials: 100 % denied'],
    [{ Allowed: 0, Audited: 9 }, 'audited', 'warn denials: 100 % audited'],
    [{ Allowed: 0, Denied: 9 }, 'audited', 'warn denials: now audited'],
    [{}, 'denied', 'bad denials: now denied'],
    [undefined, 'allowed', 'plain declared: no calls allowed'],
    [undefined, 'permissions', 'plain declared: no calls L7 rules'],
    [undefined, 'denied', 'bad declared: no calls denied'],
  ] as const)('with the calls %j and the verdict %s is %s', (fields, Verdict, expected) => {
    const { edges } = meshOf(fields ? [calls('web>api', fields)] : [], declaring({ Name: 'API', ...(Verdict && { Verdict }) }));
    expect(edges.map((edge) => `${edge.condition.tone} ${edge.condition.line}: ${labelOf(edge).join(' ')}`)).toEqual([expected]);
  });

  it('joins protocols, and keeps a caller from a peer apart', () => {
    const { edges } = meshOf([calls('web>api'), calls('web>api', { Protocol: 'tcp' }), calls('web>api', { SourcePeer: 'east' })]);
    expect(edges.map(({ id, figures }) => `${id} ${figures?.perSecond}`)).toEqual(['web/api 2', 'peer:east/web/api 1']);
  });

  it('comes first when it is in trouble, and last without calls', () => {
    const observed = [calls('web>a'), calls('web>b', { Denied: 1 }), calls('web>c', { Errors: 50 })];
    const { edges } = meshOf(observed, declaring({ Name: '0', Verdict: 'allowed' }, { Name: 'd', Verdict: 'denied' }));
    expect(troubleFirst(edges).map(({ to }) => to)).toEqual(['c', 'b', 'd', 'a', '0']);
  });

  it('is around a service when calls lead from or to it within the hops', () => {
    const { edges } = meshOf(['web>api', 'api>db', 'db>api', 'db>disk', 'web>auth', 'edge>web'].map((pair) => calls(pair)));
    const around = (hops: number) => edgesAround(edges, 'api', hops).map(({ id }) => id);
    expect(around(1)).toEqual(['api/db', 'web/api', 'db/api']);
    expect(around(Infinity).sort()).toEqual(['api/db', 'db/api', 'db/disk', 'edge/web', 'web/api']);
  });
});

describe('a service', () => {
  const observed = [calls('web>api', { Errors: 50, Denied: 5 }), calls('web>db', { Allowed: 0, Denied: 9 }), calls('gone>web')];
  const listed = [listing('Web', 1), listing('api'), listing('db'), listing('lonely')];

  it('has the worse of its checks and its errors, and is not blamed for denials', () => {
    const { services, idle } = meshOf(observed, { listed });
    expect(Array.from(services.values(), ({ name, status }) => `${name} ${status}`)).toEqual([
      'Web critical',
      'api failing',
      'db passing',
      'gone unknown',
    ]);
    expect(idle).toBe(1);
  });

  it('is called unregistered only when the token sees the whole catalog', () => {
    const healthOf = (isListComplete: boolean) => meshOf(observed, { listed, isListComplete }).services.get('gone')?.health;
    expect([healthOf(true), healthOf(false)]).toEqual(['not registered', 'health unknown']);
  });
});

describe('groups', () => {
  const mesh = meshOf([
    calls('shop-web>shop-api'),
    calls('shop-web>pay-api'),
    calls('shop-api>pay-db', { Errors: 50 }),
    calls('cron>pay-db'),
  ]);
  const services = [...mesh.services.values()];
  const opening = (...names: string[]) => ({ of: groupServices(services, 'prefix'), open: new Set(names) });

  it('merge edges under the worst condition, and account for every edge', () => {
    const { nodes, links, enclosed } = buildScene(services, mesh.edges, opening());
    expect(nodes.map(({ name, status }) => `${name} ${status}`)).toEqual(['pay failing', 'shop unknown', 'cron unknown']);
    expect(links.map(({ id, edges, condition }) => `${id} ${edges.length} ${condition.word}`)).toEqual([
      'cron/Group pay 1 healthy',
      'Group shop/Group pay 2 failing',
    ]);
    expect(enclosed).toBe(1);
  });

  it('show their members when they are open, without changing the graph of the rest', () => {
    expect(buildScene(services, mesh.edges, opening('shop'))).toMatchObject({ nodes: { length: 5 }, links: { length: 4 }, enclosed: 0 });
    const [closed, open] = [opening(), opening('shop', 'unknown')].map((groups) => partsOf(services, mesh.edges, groups));
    expect([...open!.keys()]).toEqual(['', 'shop']);
    expect(open!.get('')).toEqual(closed!.get(''));
  });

  it('are suggested for a large mesh when they help', () => {
    const suggest = (count: number, nameOf: (at: number) => string, hasNamespaces = false) => {
      const names = Array.from({ length: count }, (_, at) => nameOf(at));
      const declared = names.map((Name, at) => ({ Name, Upstreams: [{ Name: 'db' }], ...(hasNamespaces && { Namespace: `n${at % 7}` }) }));
      return suggestGrouping([...meshOf([], { declared }).services.values()]);
    };
    expect(suggest(44, (at) => `team${at % 5}-${at}`)).toBe('none');
    expect(suggest(100, (at) => `team${at % 5}-${at}`)).toBe('prefix');
    expect(suggest(100, (at) => `team${at % 5}-${at}`, true)).toBe('namespace');
    expect(suggest(100, (at) => `service-${at}`)).toBe('none');
  });
});

it('the rate of a minute counts only the time that was observed', () => {
  const period = { Since: '2026-03-02T10:00:30Z', Until: '2026-03-02T10:02:40Z' };
  expect(minutesOf({ Calls: [0, 30, 60, 40], Errors: [0, 0, 15, 0], Denied: [0, 0, 30, 40] }, period)).toEqual({
    startMs: Date.parse('2026-03-02T09:59:00Z'),
    perSecond: [0, 1, 1, 1],
    errors: [0, 0, 0.5, 0],
    denied: [0, 0, 0.5, 1],
  });
});

it('a chart leaves out the long time before the servers began to observe', () => {
  const hour = Array.from({ length: 60 }, () => 0);
  const period = { Since: '2026-03-02T10:00:30Z', Until: '2026-03-02T10:09:20Z' };
  expect(minutesOf({ Calls: hour, Errors: hour, Denied: hour }, period).startMs).toBe(Date.parse('2026-03-02T10:00:00Z'));
});

it('a chart leaves out a minute that has just begun, unless its calls are the first', () => {
  const period = { Since: '2026-03-02T10:00:00Z', Until: '2026-03-02T10:01:05Z' };
  const rates = (...Calls: number[]) => minutesOf({ Calls, Errors: [0, 0], Denied: [0, 0] }, period).perSecond;
  expect([rates(60, 1), rates(0, 5)]).toEqual([[1], [0, 1]]);
});
