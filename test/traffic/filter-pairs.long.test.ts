import { Agent, createServer, type IncomingHttpHeaders } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { sampleOf } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { type Answer, ask, createEchoApp } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';
import {
  interpret,
  type Lines,
  type Outcome,
  type Request,
  type RouterMatch,
  type RuleMatch,
  type Setup,
  valuesOf,
} from './support/route-interpreter.ts';

type Filter = Partial<Pick<Setup, 'filters' | 'responseFilters' | 'router'>>;

const [MIRROR_PORT = 0] = await freePorts(1);
/** A server that closes an idle connection fails the request that a proxy sends on it at that moment. */
const KEEP_CONNECTIONS = { keepAliveTimeout: 0 };
const ORIGIN = 'https://shop.test';
const ELSEWHERE = { Scheme: 'https', Hostname: 'elsewhere.test' };

const FILTERS: Readonly<Record<string, Filter>> = {
  cors: { filters: { CORS: { AllowOrigins: [ORIGIN], AllowCredentials: true, ExposeHeaders: ['*'] } } },
  rewrite: { filters: { URLRewrite: { Path: '/a/b' } } },
  strip: { filters: { URLRewrite: { Path: '/' } } },
  host: { filters: { URLRewrite: { Hostname: 'rule.test' } } },
  mirror: { filters: { Mirrors: [{ Name: 'copies', Address: `127.0.0.1:${MIRROR_PORT}` }] } },
  redirect: { filters: { Redirect: { ...ELSEWHERE, Path: '/moved/' } } },
  request: {
    filters: { Headers: [{ Add: { 'x-a': 'rule', cookie: 'rule=1' }, Set: { 'x-b': '' } }, { Remove: ['origin', 'x-version'] }] },
  },
  response: {
    responseFilters: [{ Add: { 'set-cookie': 'a=1', 'x-a': 'rule' } }, { Add: { 'set-cookie': 'b=2' }, Remove: ['x-internal'] }],
  },
  'router-rewrite': { router: { Rewrite: '/new' } },
  'router-host': { router: { HostRewrite: 'router.test' } },
  'router-redirect': { router: { Redirect: ELSEWHERE } },
  'router-request': { router: { RequestHeaders: { Set: { 'x-a': 'router', 'x-b': 'router', cookie: 'router=1', origin: 'http://x' } } } },
  'router-response': { router: { ResponseHeaders: { Set: { 'set-cookie': 'c=3', 'x-a': 'router' } } } },
};

const BELOW_A = { Match: 'prefix', Value: '/a' } as const;
const RULE_MATCHES: readonly RuleMatch[] = [
  { Path: BELOW_A },
  { Path: { Match: 'exact', Value: '/a/b' }, Headers: [{ Match: 'suffix', Name: ':authority', Value: '.test' }] },
  { Path: { Match: 'regex', Value: '/a/[bB].*' }, Headers: [{ Match: 'present', Name: 'x-version', Invert: true }] },
  { Path: BELOW_A, Method: 'PUT', Headers: [{ Match: 'exact', Name: 'x-version', Value: '2' }] },
];
const ROUTER_MATCHES: readonly RouterMatch[] = [
  { PathPrefix: '/a/b' },
  { PathExact: '/a/b' },
  { PathRegex: '/a/b.*' },
  { PathPrefix: '/A/b', CaseInsensitive: true },
  { PathPrefix: '/', Methods: ['PUT'], Header: [{ Name: 'x-version', Exact: '2' }] },
];
const REQUESTS = [
  { method: 'GET', path: '/a/b', headers: { origin: ORIGIN } },
  { method: 'PUT', path: '/a/b/c', headers: { origin: ORIGIN, 'x-version': '2', 'x-a': 'client' } },
  { method: 'PUT', path: '/a', headers: { origin: 'https://other.test', 'x-version': '2' } },
  { method: 'GET', path: '/a/B', headers: { origin: ORIGIN } },
  { method: 'GET', path: '/ab', headers: { origin: ORIGIN } },
];
const COMPARED_HEADERS = ['x-a', 'x-b', 'x-version', 'x-internal', 'origin', 'cookie', 'set-cookie'];

/** Each pair of filters has a hostname, and each of its setups a value of the query parameter `setup`. */
const PAIRS = Object.entries(FILTERS)
  .flatMap(([name, first], at, all) =>
    all.slice(at + 1).map(([other, second]) => ({ host: `${name}.${other}.test`, setups: setupsOf(first, second) })),
  )
  .filter(({ setups }) => setups.length > 0);
const ROUTES = [...new Set(PAIRS.flatMap(({ setups }) => setups.map(routeOf)))];

function setupsOf(first: Filter, second: Filter): readonly Setup[] {
  const URLRewrite = { ...first.filters?.URLRewrite, ...second.filters?.URLRewrite };
  const filters = { ...first.filters, ...second.filters, URLRewrite };
  const router = { ...first.router, ...second.router };
  if (filters.Redirect && Object.keys({ ...URLRewrite, ...router }).length > 0) return [];
  const responseFilters = first.responseFilters ?? second.responseFilters ?? [];
  // The first match takes most requests. The others matter most where the router changes the path.
  const routerMatches = router.Rewrite
    ? ROUTER_MATCHES
    : [ROUTER_MATCHES[0]!, ...sampleOf(ROUTER_MATCHES.slice(1), URLRewrite.Path ? 1 : 0)];
  return RULE_MATCHES.flatMap((match) => routerMatches.map((routerMatch) => ({ match, filters, responseFilters, routerMatch, router })));
}

function routeOf({ routerMatch, router: { Rewrite, ...filters } }: Setup): string {
  const rewrite = { [routerMatch.PathRegex ? 'PathRewrite' : 'PrefixRewrite']: Rewrite };
  return JSON.stringify({
    Match: { HTTP: routerMatch },
    Destination: { ...filters, ...rewrite, Service: filters.Redirect ? '' : 'routed' },
  });
}

function entries(): readonly object[] {
  const routers = ROUTES.flatMap((route, at) => [
    { Kind: 'service-resolver', Name: `router-${at}`, Redirect: { Service: 'default' } },
    { Kind: 'service-router', Name: `router-${at}`, Routes: [JSON.parse(route)] },
  ]);
  const ruleOf = (setup: Setup, at: number) => ({
    Matches: [{ ...setup.match, Query: [{ Match: 'exact', Name: 'setup', Value: String(at) }] }],
    Filters: setup.filters,
    ResponseFilters: { Headers: setup.responseFilters },
    Services: setup.filters.Redirect ? [] : [{ Name: `router-${ROUTES.indexOf(routeOf(setup))}` }],
  });
  const route = { Kind: 'http-route', Parents: [{ Name: 'edge' }] };
  return [...routers, ...PAIRS.map(({ host, setups }) => ({ ...route, Name: host, Hostnames: [host], Rules: setups.map(ruleOf) }))];
}

/** Several lines of a header mean the same as one list, except for `set-cookie`. */
function itemsOf(headers: IncomingHttpHeaders): Lines {
  return COMPARED_HEADERS.flatMap((name) => {
    const value = headers[name] ?? [];
    return (Array.isArray(value) ? value : value.split(name === 'cookie' ? '; ' : /, ?/)).map((item) => [name, item] as const);
  });
}

function printHeaders(lines: Lines = []): string {
  return COMPARED_HEADERS.flatMap((name) => valuesOf(lines, name).map((value) => `${name}: ${value}`)).join(' | ');
}

function observed({ status, headers, app, target, received }: Answer, origin: string) {
  const exposed = String(headers['access-control-expose-headers']).split(/, ?/);
  const hidden = ['x-a', 'x-internal'].filter((name) => name in headers && !exposed.includes(name));
  return {
    response: [status, headers.location, printHeaders(itemsOf(headers))],
    request: received && [app, received.host, target, printHeaders(itemsOf(received))],
    isReadable: headers['access-control-allow-origin'] === origin && hidden.length === 0,
  };
}

function expected({ status, headers, location, app, received, isReadable = false }: Outcome, query: string) {
  return {
    response: [status, location && location + query, printHeaders(headers)],
    request: received && [app, received.host, received.path + query, printHeaders(received.headers)],
    isReadable,
  };
}

/** A browser names the headers of the script's request, and does not send them. */
function preflightOf({ method, host, headers }: Request) {
  const names = headers.map(([name]) => name).filter((name) => name !== 'origin');
  const announced = {
    'access-control-request-method': method,
    ...(names.length > 0 && { 'access-control-request-headers': names.join() }),
  };
  return { method: 'OPTIONS', headers: { host, origin: valuesOf(headers, 'origin').join(), ...announced } };
}

describe("every pair of filters, on a gateway's rule and on the router behind it", () => {
  let mesh: TestMesh;
  let port = 0;
  const copies = new Set<string>();
  const mirror = createServer(KEEP_CONNECTIONS, ({ headers, url }, response) => {
    copies.add(`${headers.host} ${url}`);
    response.writeHead(500).end();
  });

  beforeAll(async () => {
    mesh = await TestMesh.start();
    mirror.listen(MIRROR_PORT, '127.0.0.1');
    await mesh.write(HTTP_EVERYWHERE, ...entries());
    await Promise.all(['default', 'routed'].map((name) => mesh.service(name, { app: createEchoApp(name, KEEP_CONNECTIONS) })));
    [port = 0] = await freePorts(1);
    await mesh.write({ Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'main', Port: port, Protocol: 'http' }] });
    await mesh.put('/v1/agent/service/register', { Kind: 'api-gateway', Name: 'edge', Address: '127.0.0.1' });
  });
  afterAll(async () => {
    await mesh.stop();
    mirror.close();
  });

  it.each(PROXIES)('has in the %s proxy the effect of one filter after the other', async (kind) => {
    const [gateway, agent] = [await mesh.run('edge', kind), new Agent({ keepAlive: true })];
    onTestFinished(async () => {
      agent.destroy();
      await gateway.stop();
    });
    await expect.poll(() => ask(port)).toMatchObject({ status: 404 });
    const differences = new Map<string, string>();
    const expectedCopies: string[] = [];
    copies.clear();

    async function compare(setup: Setup, request: Request, query: string): Promise<void> {
      const { method, host, path } = request;
      const headers = Object.fromEntries(request.headers);
      const outcome = interpret(setup, request);
      const check = (what: string, got: unknown, wanted: unknown): void => {
        if (!isDeepStrictEqual(got, wanted)) differences.set(`${host} ${what}`, JSON.stringify({ got, wanted, request, setup }));
      };
      const answer = await ask(port, path + query, { agent, method, headers: { ...headers, host } });
      check('request', observed(answer, headers['origin']!), expected(outcome, query));
      // Envoy copies the request as it goes to the service, so after the router.
      const copy = kind === 'Envoy' ? outcome.received : outcome.copy;
      if (outcome.copy && copy) expectedCopies.push(`${copy.host}-shadow ${copy.path}${query}`);
      if (setup.filters.CORS === undefined) return;
      const preflight = await ask(port, path + query, { agent, ...preflightOf(request) });
      const isGranted = preflight.status === 200 && preflight.headers['access-control-allow-origin'] === headers['origin'];
      check('preflight', isGranted, outcome.isReadable === true);
    }

    for (const { host, setups } of PAIRS) {
      const requests = REQUESTS.map((request) => ({ ...request, host, headers: Object.entries<string>(request.headers) }));
      for (const [at, setup] of setups.entries()) await Promise.all(requests.map((request) => compare(setup, request, `?setup=${at}`)));
    }
    expect.soft(Object.fromEntries(differences)).toEqual({});
    await expect.poll(() => expectedCopies.filter((copy) => !copies.has(copy))).toEqual([]);
  });
});
