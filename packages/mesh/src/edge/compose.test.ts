import type { HeaderModifiers, RouteMatch, ServiceRoute } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseConfigEntry } from '../config-entry/parse.ts';
import { compileChain } from '../discovery-chain/compile.ts';
import { compileRouteMatch } from '../discovery-chain/match-route.ts';
import { chainBehind, composeRoute } from './compose.ts';
import { headerFilters, mergeFilters } from './filters.ts';

const TAILS = ['', 'a', 'A', '/', '.'];
const PATHS = [...new Set(TAILS.flatMap((a) => TAILS.flatMap((b) => TAILS.map((c) => `/${a}${b}${c}`))))].filter(
  (each) => !/\/[/.]/.test(each),
);
const literal = fc.constantFrom('/', '/a', '/A', '/a/', '/aa', '/a.', '/a/a');
const literalMatch = fc.oneof(fc.record({ PathExact: literal }), fc.record({ PathPrefix: literal }));
const regexMatch = fc.record({ PathRegex: fc.constantFrom('/a.*', '.*a', '/[aA]+') });
const methods = fc.constantFrom<RouteMatch>({}, { Methods: ['GET'] }, { Methods: ['PUT'] }, { Methods: ['GET', 'PUT'] });
const rewrite = fc.record({ PrefixRewrite: literal }, { requiredKeys: [] });

function routes(path: fc.Arbitrary<RouteMatch>, destination: typeof rewrite) {
  return fc.tuple(path, methods, destination).map(([a, b, Destination]) => ({ Match: { HTTP: { ...a, ...b } }, Destination }));
}

/** What one route of Envoy does with the path of a GET request. Undefined means that it does not match. */
function stepOf({ Match, Destination }: ServiceRoute, query: string): (path: string | undefined) => string | undefined {
  const matches = compileRouteMatch(Match?.HTTP);
  return (path) => {
    if (path === undefined || !matches({ method: 'GET', path, pathReadings: [path], query, headers: new Map() })) return undefined;
    return Destination?.PrefixRewrite === undefined
      ? path
      : Destination.PrefixRewrite + path.slice((Match?.HTTP?.PathPrefix ?? path).length);
  };
}

describe("a gateway's rule joined with a router's route", () => {
  it('does to every request what the two would do one after the other', () => {
    const inAnyCase = literalMatch.map((match) => ({ ...match, CaseInsensitive: true }));
    const inners = fc.oneof(routes(literalMatch, rewrite), routes(inAnyCase, rewrite), routes(regexMatch, fc.constant({})));
    const outers = routes(fc.oneof(literalMatch, literalMatch, regexMatch), rewrite);
    const property = fc.property(outers, inners, fc.constantFrom('', '?a'), (outer, inner, query) => {
      const composed = composeRoute(outer.Match.HTTP, outer.Destination, inner);
      fc.pre(composed !== 'inexpressible');
      const both = composed === 'disjoint' ? () => undefined : stepOf(composed, query);
      expect(PATHS.map(both)).toEqual(PATHS.map(stepOf(outer, query)).map(stepOf(inner, query)));
    });
    fc.assert(property, { numRuns: 2000 });
  });

  it('always keeps the default route, so that no request falls through to a later rule', () => {
    const property = fc.property(routes(fc.oneof(literalMatch, regexMatch), rewrite), (outer) => {
      expect(composeRoute(outer.Match.HTTP, outer.Destination, { Match: { HTTP: { PathPrefix: '/' } } })).toEqual(outer);
    });
    fc.assert(property);
  });

  it("keeps a resolver's timeout unless the rule has one", () => {
    const resolver = parseConfigEntry({ Kind: 'service-resolver', Name: 'api', RequestTimeout: '3s' });
    const lookUp = (kind: string) => (kind === resolver.Kind ? resolver : undefined);
    const chain = compileChain({ service: 'api', datacenter: 'dc1', trustDomain: 'test.consul', lookUp });
    for (const [filters, RequestTimeout] of [
      [{}, '3s'],
      [{ RequestTimeout: '1s' }, '1s'],
    ] as const) {
      const { Nodes, StartNode } = chainBehind({}, filters, chain);
      expect(Nodes[StartNode]).toMatchObject({ Routes: [{ Definition: { Destination: { RequestTimeout } }, NextNode: chain.StartNode }] });
    }
  });

  it('has one of the two retry policies, and no mixture', () => {
    const [lower, upper] = [
      { NumRetries: 5, RetryOn: ['5xx'] },
      { NumRetries: 1, RetryOnConnectFailure: true },
    ];
    expect([mergeFilters(lower, upper), mergeFilters(lower, {})]).toEqual([upper, lower]);
  });

  it('modifies headers as the modifiers would one after the other', () => {
    const values = fc.dictionary(fc.constantFrom('a', 'b'), fc.constantFrom('1', '2', '3'));
    const modifiers = fc.record({ Add: values, Set: values, Remove: fc.subarray(['a', 'b']) }, { requiredKeys: [] });
    const apply = (headers: Record<string, string>, step: HeaderModifiers = {}): Record<string, string> => {
      const next = { ...Object.fromEntries(Object.entries(headers).filter(([name]) => !step.Remove?.includes(name))), ...step.Set };
      for (const [name, value] of Object.entries(step.Add ?? {})) next[name] = name in next ? `${next[name]},${value}` : value;
      return next;
    };
    const property = fc.property(values, fc.array(modifiers, { maxLength: 4 }), (headers, steps) => {
      expect(apply(headers, headerFilters(steps, []).RequestHeaders)).toEqual(steps.reduce<Record<string, string>>(apply, headers));
    });
    fc.assert(property);
  });
});
