import type { CheckServiceNode, InstanceTraffic, ObservedTraffic } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { measure, type Observation } from './measure.ts';

const member = (ID: string, Status = 'passing') =>
  ({ Node: { Node: 'N1', ID: 'uuid' }, Service: { ID }, Checks: [{ Status }] }) as unknown as CheckServiceNode;
const calls = (ID: string | undefined, Calls: number, fields: Partial<InstanceTraffic> = {}): InstanceTraffic => ({
  ...(ID !== undefined && { Node: 'n1', ID }),
  Calls,
  Errors: 0,
  Latency: [],
  ...fields,
});
const trafficOf = (Instances?: InstanceTraffic[]): ObservedTraffic => ({
  Since: '',
  Until: '',
  Truncated: false,
  Edges: [],
  ...(Instances && { Instances }),
});
const subset = (name: string, members: CheckServiceNode[], traffic: ObservedTraffic, fields = {}): Observation => ({
  target: { service: 'api', subset: name, filter: name, onlyPassing: false, ...fields },
  members,
  traffic,
});
const sharesOf = (...observations: Observation[]) => {
  const { measures, notes } = measure(observations);
  return [measures.map(({ received }) => received?.share), notes];
};

describe('the figures of targets', () => {
  it('add up the instances of each subset, by the name or the ID of their node', () => {
    const traffic = trafficOf([
      calls('a', 60, { Latency: [60] }),
      calls('b', 20, { Node: 'uuid', Latency: [0, 0, 20] }),
      calls('c', 20, { Errors: 5 }),
    ]);
    const { measures, notes } = measure([
      subset('v1', [member('a'), member('b', 'warning')], traffic),
      subset('v2', [member('c', 'warning')], traffic, { onlyPassing: true }),
    ]);
    expect(notes).toEqual([]);
    expect(measures).toMatchObject([
      { healthy: 2, received: { share: 0.8, success: 1, latencyMs: { P50: 0.105, P99: 0.21 } } },
      { healthy: 0, received: { share: 0.2, success: 0.75, latencyMs: undefined } },
    ]);
  });

  it('compare whole services without knowing their instances', () => {
    const whole = (service: string, count: number) => subset('', [], trafficOf([calls(undefined, count)]), { service });
    expect(sharesOf(whole('blue', 30), whole('green', 10))[0]).toEqual([0.75, 0.25]);
  });

  it.each([
    [
      'calls without an instance',
      trafficOf([calls('a', 50), calls(undefined, 50)]),
      'For 50 % of the calls to api, the instance is not known',
    ],
    ['an earlier server', trafficOf(), 'earlier release'],
    ['a token that may not see them', { ...trafficOf(), Hidden: 'all' as const }, 'hidden from your token'],
  ])('give no share with %s, and say why', (_, traffic, note) => {
    expect(sharesOf(subset('v1', [member('a')], traffic))).toEqual([[undefined], [expect.stringContaining(note)]]);
  });

  it('say why they do not add up', () => {
    const traffic = trafficOf([calls('a', 75), calls('gone', 25)]);
    const remote = { ...subset('v1', [], traffic, { place: 'dc2' }), members: undefined, traffic: undefined };
    expect(sharesOf(subset('v1', [member('a')], traffic), subset('stable', [member('a')], traffic), remote)).toEqual([
      [0.75, 0.75, undefined],
      ['25 % of the calls went to', 'several targets', 'Calls to dc2'].map((text): unknown => expect.stringContaining(text)),
    ]);
  });
});
