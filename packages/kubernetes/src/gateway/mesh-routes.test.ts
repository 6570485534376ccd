import { compileChain, compileRouteMatch, findOwnField, parseConfigEntry } from '@lictor/mesh/internal';
import type { RouterNode } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { prefix, to, World } from './testing/world.ts';

const parent = (more: object = {}) => ({ parentRefs: [{ group: '', kind: 'Service', name: 'web', ...more }] });
const world = (values?: object): World => new World(values).services('shop/web', 'shop/a', 'shop/b');

/** Returns what a sidecar does with a request to `web`: the route's destination, and the weights of its services. */
function call(own: World, path: string, host = 'web') {
  const given = [
    { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } },
    ...[...own.plan().entries.values()].map(({ entry }) => entry),
  ];
  const entries = given.map((entry) => parseConfigEntry(entry));
  const lookUp = (kind: string, name: string) => entries.find(({ Kind, Name }) => Kind === kind && Name === name);
  const { Nodes, StartNode } = compileChain({ service: 'web', datacenter: 'dc1', trustDomain: 'a.consul', lookUp });
  const request = { method: 'GET', path, pathReadings: [path], query: '', headers: new Map([['host', [host]]]) };
  const route = (Nodes[StartNode] as RouterNode).Routes.find(({ Definition }) => compileRouteMatch(Definition.Match?.HTTP)(request))!;
  const next = Nodes[route.NextNode];
  return {
    ...route.Definition.Destination,
    ...(next?.Type === 'splitter' && { shares: next.Splits.map(({ Definition, Weight }) => `${Definition.Service} ${Weight}`) }),
  };
}

describe('a route whose parent is a Service', () => {
  it('joins the other routes of the Service in the order of the specification, and rejects the rest', () => {
    const own = world()
      .route('shop/old', [to('a', prefix('/x')), to('missing', prefix('/z'))], parent())
      .route('shop/new', [to('b', prefix('/x')), to('b', prefix('/x/y'))], parent());
    expect(['/x', '/x/y/1', '/xy', '/z'].map((path) => call(own, path))).toEqual([
      { Service: 'a' },
      { Service: 'b' },
      { DirectResponse: { StatusCode: 404 } },
      { DirectResponse: { StatusCode: 500 } },
    ]);
    expect(own.statusOf('HTTPRoute', 'shop/new').parents?.[0]?.conditions).toMatchObject([{ status: 'True' }, { status: 'True' }]);
    expect(findOwnField(parseConfigEntry(own.plan().entries.get('service-router/web')!.entry))).toBe('DirectResponse');
  });

  it('splits by weight, and fails the share of a missing backend', () => {
    const backendRefs = Object.entries({ a: 5, b: 2, missing: 1, web: 0 }).map(([name, weight]) => ({ name, weight, port: 80 }));
    expect(call(world().route('shop/r', [{ backendRefs }], parent()), '/').shares).toEqual([
      'a 62.5',
      'b 25',
      'lictor_unresolved_backend 12.5',
    ]);
  });

  it('keeps its other rules when a backend has no pods in the mesh', () => {
    const own = world().route('shop/r', [to('a', prefix('/a')), to('b', prefix('/b'))], parent());
    own.holders.delete('b');
    expect(['/a', '/b'].map((path) => call(own, path).Service)).toEqual(['a', 'lictor_unresolved_backend']);
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringMatching(/^ResolvedRefs BackendNotFound .*b.shop has no pods/)]);
  });

  it('redirects to a whole path', () => {
    const requestRedirect = { hostname: 'example.org', path: { type: 'ReplaceFullPath', replaceFullPath: '/new' } };
    const own = world().route('shop/r', [{ matches: [prefix('/old')], filters: [{ type: 'RequestRedirect', requestRedirect }] }], parent());
    expect(call(own, '/old/a')).toEqual({ PrefixRewrite: '/new', Redirect: { Hostname: 'example.org', Port: 80, StatusCode: 302 } });
  });

  it.each([
    [80, ['a', undefined]],
    [8080, [undefined, 'a']],
  ])('applies only to its port %i of two with one target', (port, services) => {
    const own = world()
      .change('Service', 'shop/web', {
        spec: {
          selector: { app: 'web' },
          ports: [
            { name: 'alt', port: 8080 },
            { name: 'http', port: 80, targetPort: 8080 },
          ],
        },
      })
      .add('Pod', 'shop/web-1', { spec: { containers: [{ name: 'app' }] } }, { labels: { app: 'web' } })
      .route('shop/r', [to('a')], parent({ port }));
    expect(['web', 'web:8080'].map((host) => call(own, '/', host).Service)).toEqual(services);
  });

  it.each([
    ['other/r', to('a'), { namespace: 'shop' }, 'in the namespace of its Service'],
    ['shop/r', to('a'), { port: 81 }, 'NoMatchingParent'],
    ['shop/r', to('b'), {}, 'the same protocol'],
    ['shop/r', to('a', {}, { filters: [{ type: 'CORS', cors: { allowOrigins: ['*'] } }] }), {}, 'only a Gateway supports'],
  ])('is refused as %s with %j and %j', (key, rule, reference, problem) => {
    const own = world().route(key, [rule], parent(reference));
    own.protocols.delete('b');
    expect([own.problemsOf('HTTPRoute', key)[0], own.plan().entries.size]).toEqual([expect.stringContaining(problem), 0]);
  });

  it('says when the service has another router', () => {
    const own = world().route('shop/r', [to('a')], parent());
    own.outcomes.set('web', { state: 'foreign', author: 'person', isEqual: false });
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining('service-router/web: it exists')]);
  });

  it('is left to others in an upgraded release, and for a Service outside the mesh', () => {
    const [upgraded, outside] = [world({ connectInject: { compatibilityVersion: '0.2' } }), world()];
    outside.holders.delete('web');
    for (const own of [upgraded, outside]) expect(own.route('shop/r', [to('a')], parent()).statusOf('HTTPRoute', 'shop/r')).toEqual({});
  });
});
