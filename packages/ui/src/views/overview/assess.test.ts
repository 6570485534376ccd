import type { TrafficEdge } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { coverageOf, pageOfFinding, type TroubledPair, troubledPairs, overallStatusOf } from './assess.ts';

const WHOLE = { status: 200, error: '', isFiltered: false };

describe('the overall status', () => {
  it.each([
    ['well', {}, false],
    ['pending', { status: 0 }, false],
    ['partial', { status: 403 }, false],
    ['partial', { status: 500, error: 'No cluster leader' }, false],
    ['partial', { isFiltered: true }, false],
    ['partial', {}, true],
  ])('is %s with the answer %j, where hiding is %s', (overall, answer, mayHide) => {
    const coverage = [coverageOf('nodes', WHOLE), coverageOf('services', { ...WHOLE, ...answer }, mayHide)];
    expect([overallStatusOf(0, coverage), overallStatusOf(1, coverage)]).toEqual([overall, 'trouble']);
  });
});

it('judges the errors and the denials of a pair apart, over all its protocols', () => {
  const edge = (Source: string, counts: Partial<TrafficEdge>) =>
    ({ Source, Destination: 'db', Allowed: 100, Denied: 0, Audited: 0, Errors: 0, ...counts }) as TrafficEdge;
  const Edges = [
    edge('audited', { Audited: 5 }),
    edge('both', { Denied: 100, Errors: 5 }),
    edge('broken', { Errors: 100 }),
    edge('calm', {}),
    edge('mixed', { Allowed: 1, Errors: 1 }),
    edge('mixed', { Allowed: 1000, Protocol: 'tcp' }),
    edge('shut', { Allowed: 0, Denied: 1 }),
  ];
  const { failing, denied } = troubledPairs({ Edges, Since: '2030-01-01T00:00:00Z', Until: '2030-01-01T00:05:00Z', Truncated: false });
  const describePair = ({ pair, figures }: TroubledPair): string => `${pair.Source}: ${figures.trouble}`;
  expect(failing.map(describePair)).toEqual(['broken: failing', 'both: some errors']);
  expect(denied.map(describePair)).toEqual(['shut: denied', 'both: partly denied', 'audited: audited']);
});

it.each([
  ['quorum', 'cluster', { route: ['servers'] }],
  ['certificates', 'cluster', { route: ['ca'] }],
  ['clocks', 'n1', { route: ['nodes', 'n1'] }],
  ['sidecars', 'n1', { route: ['nodes', 'n1'] }],
  ['sidecars', 'n1/web/proxy', { route: ['nodes', 'n1', 'service-instances'], filter: 'web/proxy' }],
  ['upstreams', 'web => db', { route: ['services', 'db', 'intentions'] }],
  ['entries', 'service-router/web', { route: ['config', 'service-router', 'web'] }],
])('leads from a finding of %s about %s to its object', (check, Subject, place) => {
  expect(pageOfFinding(check, { Subject })).toEqual(place);
});
