import { chainOverrides, decode, type DiscoveryChain, isSameName } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { parseConfigEntry } from '../config-entry/parse.ts';
import { compileChain } from './compile.ts';

type Fields = Record<string, unknown>;
const HTTP = { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } };
const resolver = (Name: string, fields: Fields): Fields => ({ Kind: 'service-resolver', Name, ...fields });
const splitter = (Name: string, ...Splits: Fields[]): Fields => ({ Kind: 'service-splitter', Name, Splits });

function compile(inputs: readonly Fields[], overrides: Fields = {}): DiscoveryChain {
  const entries = inputs.map(parseConfigEntry);
  return compileChain({
    service: 'web',
    datacenter: 'dc1',
    trustDomain: 'x.consul',
    overrides: decode(chainOverrides, overrides),
    lookUp: (kind, name) => entries.find(({ Kind, Name }) => Kind === kind && isSameName(Name, name)),
  });
}

const startOf = ({ Nodes, StartNode }: DiscoveryChain) => Nodes[StartNode];

describe('a resolver', () => {
  it('follows redirects, then the default subset, and keeps the datacenter on the way', () => {
    const { Targets } = compile([
      resolver('web', { Redirect: { Service: 'a', Datacenter: 'dc2' } }),
      resolver('a', { Redirect: { Service: 'b' } }),
      resolver('b', { DefaultSubset: 'v1', Subsets: { v1: { OnlyPassing: true } }, ConnectTimeout: '2s' }),
    ]);
    expect(Object.values(Targets)).toMatchObject([
      { SNI: 'v1.b.default.dc2.internal.x.consul', ConnectTimeout: '2s', Subset: { OnlyPassing: true } },
    ]);
  });

  it('fails over to datacenters, peers and services, but neither to itself nor a second time', () => {
    const Targets = [{ Datacenter: 'dc1' }, { Datacenter: 'dc2' }, { Peer: 'east' }, { Service: 'a' }];
    const chain = compile([resolver('web', { Failover: { '*': { Targets } } }), resolver('a', { Failover: { '*': { Service: 'b' } } })]);
    const ids = ['web.default.default.dc2', 'web.default.default.external.east', 'a.default.default.dc1'];
    expect(startOf(chain)).toMatchObject({ Resolver: { Failover: { Targets: ids } } });
    expect(Object.keys(chain.Targets)).toHaveLength(4);
  });
});

describe('splitters', () => {
  const nested = [
    HTTP,
    splitter('web', { Weight: 50 }, { Weight: 50, Service: 'a', RequestHeaders: { Set: { x: 'outer', y: 'outer' } } }),
    splitter('a', { Weight: 80, RequestHeaders: { Set: { x: 'inner' } } }, { Weight: 20, Service: 'b' }),
    resolver('b', { LoadBalancer: { Policy: 'maglev' } }),
  ];

  it('are merged with their weights and headers', () => {
    expect(startOf(compile(nested))).toMatchObject({
      Splits: [{ Weight: 50 }, { Weight: 40, Definition: { RequestHeaders: { Set: { x: 'inner', y: 'outer' } } } }, { Weight: 10 }],
      LoadBalancer: { Policy: 'maglev' },
    });
  });

  it('are skipped for an upstream that is forced to tcp', () => {
    expect(compile(nested, { OverrideProtocol: 'tcp' })).toMatchObject({ Protocol: 'tcp', StartNode: 'resolver:web.default.default.dc1' });
  });

  it('cannot multiply without a limit', () => {
    const halves = (level: number): Fields[] => ['a', 'b'].map((side) => ({ Weight: 50, Service: `${side}${level}` }));
    const levels = Array.from({ length: 40 }, (_, level) => ['a', 'b'].map((side) => splitter(`${side}${level}`, ...halves(level + 1))));
    expect(() => compile([HTTP, splitter('web', ...halves(0)), ...levels.flat()])).toThrow('more than 10000 splits');
  });
});

it("overrides give Consul's hash when they change something", () => {
  const overrides = { OverrideConnectTimeout: '7s', OverrideProtocol: 'grpc', OverrideMeshGateway: { Mode: 'remote' } };
  expect(compile([HTTP], overrides).CustomizationHash).toBe('b94f529a');
  expect(compile([HTTP], { OverrideProtocol: 'http', OverrideConnectTimeout: '5s' })).toEqual(compile([HTTP]));
});

it.each([
  ['circular resolver redirect', [resolver('web', { Redirect: { Service: 'a' } }), resolver('a', { Redirect: { Service: 'WEB' } })]],
  ['circular reference', [HTTP, splitter('web', { Weight: 100, Service: 'a' }), splitter('a', { Weight: 100, Service: 'web' })]],
  ['does not have a subset named "constructor"', [HTTP, splitter('web', { Weight: 100, ServiceSubset: 'constructor' })]],
  ['does not permit advanced routing', [splitter('web', { Weight: 100 })]],
  [
    'inconsistent protocols',
    [HTTP, resolver('web', { Redirect: { Service: 'a' } }), { Kind: 'service-defaults', Name: 'a', Protocol: 'grpc' }],
  ],
  ['cannot define subsets', [resolver('web', { Subsets: { v1: {} } }), { Kind: 'service-defaults', Name: 'web', ExternalSNI: 'x' }]],
])('a chain is refused with: %s', (message, entries) => {
  expect(() => compile(entries)).toThrow(message);
});
