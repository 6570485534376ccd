import type { ConfigEntryKind, DiscoveryChain } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { changesOf, findingsOf, presentWeights, rebalance, shiftTargets } from './shift-draft.ts';

const CHAIN = { Nodes: {}, Targets: {}, Datacenter: 'dc1' } as DiscoveryChain;
const PROPOSED = ['v1', 'v2', 'v3'].map((name) => ({ name, filter: `Service.Meta.version == "${name}"` }));
const Subsets = { stable: { Filter: 'Service.Meta.version == v1', OnlyPassing: true }, v2: { Filter: 'v2 in Service.Tags' } };
const RequestHeaders = { Set: { 'x-canary': '1' } };
const Splits = [
  { Weight: 90, ServiceSubset: 'stable' },
  { Weight: 10, ServiceSubset: 'v2', RequestHeaders },
];

const entry = (Kind: ConfigEntryKind, fields?: object) => ({ Kind, Name: 'api', CreateIndex: 0, ModifyIndex: fields ? 7 : 0, ...fields });

function formOf(stored: { defaults?: object; resolver?: object; splitter?: object }, healthy = [1, 1, 1], added: string[] = []) {
  const entries = {
    defaults: entry('service-defaults', stored.defaults),
    resolver: entry('service-resolver', stored.resolver),
    splitter: entry('service-splitter', stored.splitter),
  };
  const targets = shiftTargets(entries, CHAIN, PROPOSED, added);
  const measures = targets.map((target, at) => ({ target, healthy: healthy[at], members: [], traffic: undefined, received: undefined }));
  const weightsOf = (texts: string) => new Map(targets.map(({ key }, at) => [key, texts.split(' ')[at] ?? '0']));
  return {
    names: targets.map(({ service, subset }) => subset || service),
    present: [...presentWeights(entries, measures).values()].join(' '),
    findings: (texts: string, protocol = 'http', isFiltered = false) =>
      findingsOf(entries, measures, weightsOf(texts), { protocol, isFiltered }).map(({ text, isRefusal }) =>
        isRefusal ? `! ${text}` : text,
      ),
    written: (texts: string, protocol = '') => changesOf(entries, targets, weightsOf(texts), protocol).map(({ after }) => after),
  };
}

describe('a shift', () => {
  it('begins with the weights that keep the traffic as it is', () => {
    expect(formOf({}, [2, 1, 0])).toMatchObject({ names: ['v1', 'v2', 'v3'], present: '67 33 0' });
    expect(formOf({ resolver: { Subsets, DefaultSubset: 'v2' } })).toMatchObject({ names: ['stable', 'v2', 'v3'], present: '0 100 0' });
    expect(formOf({ resolver: { Subsets }, splitter: { Splits } }).present).toBe('90 10 0');
  });

  it('creates the protocol, the subsets that get traffic, and the splitter, in this order', () => {
    expect(formOf({ defaults: { MaxInboundConnections: 9 } }, [], ['next']).written('90 5 0 5', 'grpc')).toEqual([
      entry('service-defaults', { MaxInboundConnections: 9, Protocol: 'grpc' }),
      { ...entry('service-resolver'), Subsets: { v1: { Filter: PROPOSED[0]!.filter }, v2: { Filter: PROPOSED[1]!.filter } } },
      {
        ...entry('service-splitter'),
        Splits: [
          { Weight: 90, ServiceSubset: 'v1' },
          { Weight: 5, ServiceSubset: 'v2' },
          { Weight: 5, Service: 'next' },
        ],
      },
    ]);
  });

  it('keeps the fields that the form does not show, and writes only what changes', () => {
    const form = formOf({ resolver: { Subsets, ConnectTimeout: '2s' }, splitter: { Splits, Meta: { owner: 'shop' } } });
    expect(form.written('90 10.0')).toEqual([]);
    expect(form.written('50 0 50')).toMatchObject([
      { ConnectTimeout: '2s', Subsets: { ...Subsets, v3: {} } },
      { Meta: { owner: 'shop' }, Splits: [{ Weight: 50 }, { Weight: 0, RequestHeaders }, { Weight: 50, ServiceSubset: 'v3' }] },
    ]);
  });

  it('refuses wrong weights and a protocol without requests', () => {
    const { findings } = formOf({});
    expect(findings('33.33 33.33 33.34')).toEqual([]);
    expect(findings('50 40')).toEqual(['! The weights add up to 90 %, and must add up to 100 %.']);
    for (const text of ['', '-1', '101', '1e1', '0.001'])
      expect(findings(`${text} 50`)).toEqual([expect.stringMatching(/^! The weight of api \(v1\)/)]);
    expect(findings('100', 'tcp')).toEqual([expect.stringMatching(/^! Only requests/)]);
  });

  it('refuses more traffic for a target without healthy instances, and warns where that may be meant', () => {
    const dead = (resolver = {}) => formOf({ resolver: { Subsets, ...resolver }, splitter: { Splits } }, [1, 0, 0]);
    expect(dead().findings('80 20')).toEqual(['! api (v2) has no healthy instance, so its 20 % of the calls would fail.']);
    expect(dead().findings('95 5')).toEqual([expect.stringMatching(/^api .* would fail/)]);
    expect(dead().findings('80 20', 'http', true)).toEqual([expect.stringMatching(/^api .* that your token may see/)]);
    expect(dead({ Failover: { '*': {} } }).findings('80 20')).toEqual([expect.stringMatching(/^api .* failover/)]);
    expect(dead().findings('100 0')).toEqual([]);
  });

  it('keeps the sum at 100 when a slider moves', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(100), { minLength: 2 }), fc.nat(100), (given, percent) => {
        const moved = [...rebalance(new Map(given.map((weight, at) => [`${at}`, `${weight}`])), '0', percent).values()].map(Number);
        expect([moved[0], moved.reduce((sum, weight) => sum + weight), Math.min(...moved) >= 0]).toEqual([percent, 100, true]);
      }),
    );
  });
});
