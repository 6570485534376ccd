import { describe, expect, it } from 'vitest';
import { prefix, to, World } from './testing/world.ts';

const world = (...listeners: object[]): World =>
  new World().gateway('shop/edge', listeners).services('shop/a', 'shop/b', 'shop/c', 'shop/d');
const at = (sectionName: string, hostnames?: string[]): object => ({ parentRefs: [{ name: 'edge', sectionName }], hostnames });
const callAll = (own: World, ...hosts: string[]): unknown[] => hosts.map((host) => own.call('/', { host }));

describe('a route attaches', () => {
  it.each([
    [{}, ['a', 'a']],
    [{ sectionName: 'l1' }, [404, 'a']],
    [{ port: 80 }, ['a', 404]],
    [{ sectionName: 'l1', port: 80 }, [404, 404]],
    [{ kind: 'Service', group: '' }, [404, 404]],
  ])('to the listeners that %j names', (parent, expected) => {
    const own = world({}, { port: 81 }).route('shop/r', [to('a')], { parentRefs: [{ name: 'edge', ...parent }] });
    expect([own.call('/'), own.call('/', { port: 81 })]).toEqual(expected);
  });

  it.each([
    [undefined, false],
    [{ from: 'All' }, true],
    [{ from: 'Selector' }, false],
    [{ from: 'Selector', selector: {} }, true],
    [{ from: 'Selector', selector: { matchLabels: { team: 'red' } } }, true],
    [{ from: 'Selector', selector: { matchLabels: { team: 'blue' } } }, false],
    [{ from: 'Selector', selector: { matchExpressions: [{ key: 'team', operator: 'NotIn', values: ['red'] }] } }, false],
    [{ from: 'Selector', selector: { matchExpressions: [{ key: 'constructor', operator: 'DoesNotExist' }] } }, true],
    [{ from: 'Selector', selector: { matchExpressions: [{ key: 'team', operator: 'Other' }] } }, false],
  ])('from another namespace under %j: %s', (namespaces, isAllowed) => {
    const own = world({ allowedRoutes: { namespaces } }).services('blog/posts');
    own.add('Namespace', 'blog', {}, { labels: { team: 'red' } });
    own.route('blog/r', [to('posts')], { parentRefs: [{ namespace: 'shop', name: 'edge' }] });
    expect(own.call('/')).toBe(isAllowed ? 'posts' : 404);
    expect(own.problemsOf('HTTPRoute', 'blog/r')).toEqual(isAllowed ? [] : [expect.stringContaining('Accepted NotAllowedByListeners')]);
  });

  it.each([
    [at('other'), 'NoMatchingParent spec.parentRefs[0]'],
    [at('l1'), 'NotAllowedByListeners spec.parentRefs[0]'],
    [at('l0', ['example.com']), 'NoMatchingListenerHostname spec.hostnames'],
  ])('to nothing with %j, and says why', (spec, reason) => {
    const own = world({ hostname: '*.example.com' }, { port: 81, protocol: 'TCP' }).route('shop/r', [to('a')], spec);
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining(`Accepted ${reason}`)]);
  });
});

describe('hostnames', () => {
  it('are those that the listener and the route share', () => {
    const own = world({ hostname: '*.example.com' }).route('shop/r', [to('a')], {
      hostnames: ['a.example.com', '*.b.example.com', 'a.net'],
    });
    const hosts = ['a.example.com', 'x.y.B.example.com:8080', 'b.example.com', 'a.net', 'x.b.example.com.evil.net'];
    expect(callAll(own, ...hosts)).toEqual(['a', 'a', 404, 404, 404]);
    const narrow = world({ hostname: 'a.example.com' }).route('shop/r', [to('a')], { hostnames: ['*.example.com'] });
    expect(callAll(narrow, 'a.example.com', 'b.example.com')).toEqual(['a', 404]);
  });

  it('give a request to the most specific one, however long the paths of the others are', () => {
    const own = world({})
      .route('shop/any', [to('a', prefix('/long'))])
      .route('shop/wide', [to('b')], { hostnames: ['*.com'] })
      .route('shop/narrow', [to('c')], { hostnames: ['*.example.com'] })
      .route('shop/exact', [to('d')], { hostnames: ['www.example.com'] });
    expect(['a.net', 'a.com', 'a.example.com', 'www.example.com'].map((host) => own.call('/long', { host }))).toEqual(['a', 'b', 'c', 'd']);
  });

  it("of a listener are out of reach for the routes of the port's other listeners", () => {
    const own = world({}, { hostname: '*.example.com' }, { hostname: 'bank.example.com' })
      .route('shop/greedy', [to('a')], at('l0', ['bank.example.com', 'x.example.com', '*.com']))
      .route('shop/wide', [to('b')], at('l1'));
    expect(callAll(own, 'other.com', 'x.example.com', 'bank.example.com', 'bank.example.com:1')).toEqual(['a', 'b', 404, 404]);
  });
});

describe('the entries of routes', () => {
  it('have different names for different objects', () => {
    const parentRefs = [{ namespace: 'shop', name: 'edge' }];
    const own = world({ allowedRoutes: { namespaces: { from: 'All' } } });
    for (const key of ['a-b/c', 'a/b-c', 'a/b.c']) own.add('HTTPRoute', key, { spec: { parentRefs } }, { creationTimestamp: '2029' });
    expect([...own.plan().entries.keys()].filter((key) => key.startsWith('http-route/'))).toHaveLength(3);
  });
});
