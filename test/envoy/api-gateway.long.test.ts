import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { type HostCertificate, hostCertificate, send } from '@lictor/proxy/internal/testing';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { appsBehind, ask, createEchoApp } from '../traffic/support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from '../traffic/support/mesh.ts';
import { appAt, handshake, namesShown, secureAppAt, statusOf } from './support/edge.ts';

const BOUND = ['Accepted=True Accepted', 'Bound=True Bound'];
const CLOSED = /socket hang up|ECONNRESET|EPIPE/;

const to = (...names: readonly string[]) => ({ Services: names.map((Name) => ({ Name })) });
const path = (Value: string, Match = 'prefix') => ({ Matches: [{ Path: { Match, Value } }] });
const tls = (Kind: string, ...names: readonly string[]) => ({ Certificates: names.map((Name) => ({ Kind, Name })) });
const keysOf = ({ pair }: HostCertificate) => ({ cert: pair.Certificate, key: pair.PrivateKey });

/** An application with TLS of its own, which gives the server name of the connection as its name. */
function secureApp(certificate: HostCertificate, options: ServerOptions = {}) {
  return createSecureServer({ ...keysOf(certificate), ...options }, ({ socket }, response) => {
    response.end(JSON.stringify({ app: (socket as TLSSocket).servername }));
  });
}

describe.each(PROXIES)('an API gateway with %s proxies', (kind) => {
  let mesh: TestMesh;
  const routes: { Kind: string; Name: string }[] = [];
  const attempts: string[] = [];
  /** Never answers `/silent`, and fails the first two requests for every other path. */
  const flaky = createServer(({ url = '' }, response) => {
    attempts.push(url);
    if (url !== '/silent') response.writeHead(attempts.filter((each) => each === url).length > 2 ? 204 : 409).end();
  });

  /** Gives the gateway these listeners, each on a new port and named by its key. */
  async function listen<Name extends string>(listeners: Record<Name, object>, more: object = {}): Promise<Record<Name, number>> {
    const ports = await freePorts(Object.keys(listeners).length);
    const Listeners = Object.entries<object>(listeners).map(([Name, fields], at) => ({
      Name,
      Port: ports[at],
      Protocol: 'http',
      ...fields,
    }));
    await mesh.write({ Kind: 'api-gateway', Name: 'edge', Listeners, ...more });
    await expect
      .poll(() => statusOf(mesh, 'api-gateway', 'edge'))
      .toEqual(expect.arrayContaining([BOUND[0], 'Conflicted=False NoConflict']));
    return Object.fromEntries(Listeners.map(({ Name, Port }) => [Name, Port])) as Record<Name, number>;
  }

  /** Adds a route to a listener, and waits for its status. */
  async function route(SectionName: string, fields: object, status = BOUND): Promise<void> {
    const entry = { Kind: 'Rules' in fields ? 'http-route' : 'tcp-route', Name: `route-${routes.length}` };
    routes.push(entry);
    await mesh.write({ ...entry, Parents: [{ Name: 'edge', SectionName }], ...fields });
    await expect.poll(() => statusOf(mesh, entry.Kind, entry.Name)).toEqual(status);
  }

  async function serve(...Rules: readonly object[]): Promise<number> {
    const { main } = await listen({ main: {} });
    await route('main', { Rules: [...Rules, { ...path('/ready'), ...to('shop') }] });
    await expect.poll(() => appAt(main, 'any', '/ready')).toBe('shop');
    return main;
  }

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    await mesh.write(
      HTTP_EVERYWHERE,
      ...['db', 'vault'].map((Name) => ({ Kind: 'service-defaults', Name, Protocol: 'tcp' })),
      ...['admin', 'vault'].map((Name) => ({ Kind: 'service-intentions', Name, Sources: [{ Name: 'edge', Action: 'deny' }] })),
    );
    await Promise.all([
      ...['shop', 'blog', 'wiki', 'admin', 'db', 'vault'].map((name) => mesh.service(name)),
      mesh.service('flaky', { app: flaky }),
      mesh.gateway('api-gateway', { Name: 'edge' }),
    ]);
  }, 300_000);
  afterEach(async () => {
    for (const { Kind, Name } of routes.splice(0)) await mesh.remove(Kind, Name);
  });
  afterAll(() => mesh.stop());

  it('case-api-gateway-http-simple: splits by weight, and is subject to intentions', async () => {
    const { open, denied } = await listen({ open: {}, denied: {} });
    await route('open', { Rules: [{ Services: [{ Name: 'shop' }, { Name: 'blog' }, { Name: 'wiki', Weight: 2 }] }] });
    await route('denied', { Rules: [to('admin')] });
    await expect.poll(() => ask(denied)).toMatchObject({ status: 403 });
    await expect.poll(() => appsBehind(open)).toEqual(['blog', 'shop', 'wiki']);
    const apps = [];
    while (apps.length < 400) apps.push((await ask(open)).app);
    // These bounds are five standard deviations from half of the requests.
    expect(Math.abs(apps.filter((app) => app === 'wiki').length - 200)).toBeLessThan(50);
  });

  it('case-api-gateway-http-hostnames: serves the hostnames that listener and route share', async () => {
    const [wild, exact] = [{ Hostname: '*.site.test' }, { Hostname: 'other.test' }];
    const ports = await listen({ narrowed: wild, same: exact, apart: wild, wild, exact });
    const Rules = [to('shop')];
    await route('narrowed', { Rules, Hostnames: ['www.site.test'] });
    await route('same', { Rules, Hostnames: ['other.test'] });
    await route('apart', { Rules, Hostnames: ['other.test'] }, ['Accepted=True Accepted', 'Bound=False FailedToBind']);
    await route('wild', { Rules });
    await route('exact', { Rules });
    const answers = (port: number) =>
      Promise.all(['www.site.test', 'api.site.test', `other.test:${port}`].map((host) => appAt(port, host)));
    await expect.poll(() => answers(ports.narrowed)).toEqual(['shop', 404, 404]);
    await expect.poll(() => answers(ports.same)).toEqual([404, 404, 'shop']);
    await expect.poll(() => answers(ports.wild)).toEqual(['shop', 'shop', 404]);
    await expect.poll(() => answers(ports.exact)).toEqual([404, 404, 'shop']);
    await expect(ask(ports.apart)).rejects.toThrow('ECONNREFUSED');
  });

  it('serves a hostname at any port, as behind a node port', async () => {
    const { main } = await listen({ main: {} });
    await route('main', { Rules: [to('shop')], Hostnames: ['shop.test'] });
    await route('main', { Rules: [to('blog')] });
    await expect
      .poll(() => Promise.all(['shop.test:30080', 'other.test:30080'].map((host) => appAt(main, host))))
      .toEqual(['shop', 'blog']);
  });

  it('redirects, also with a route that has no service', async () => {
    const { main } = await listen({ main: {} });
    const ResponseFilters = { Headers: [{ Set: { 'cache-control': 'no-store' } }] };
    const redirect = (match: object, Redirect: object) => ({ ...match, Filters: { Redirect }, ResponseFilters });
    const Rules = [
      redirect(path('/secure'), { Scheme: 'https', StatusCode: 301 }),
      redirect(path('/away'), { Scheme: 'https', Hostname: 'new.test', Port: 8443, StatusCode: 308 }),
      redirect(path('/old'), { Path: '/' }),
      redirect(path('/page-\\d', 'regex'), { Hostname: 'new.test', Port: 80, Path: '/pages', StatusCode: 303 }),
    ];
    await route('main', { Rules });
    const follow = async (target: string, host = 'shop.test'): Promise<string> => {
      const { status, headers } = await ask(main, target, { headers: { host } });
      return `${status} ${headers.location} ${headers['cache-control']}`;
    };
    await expect.poll(() => follow('/secure/a?b=1')).toBe('301 https://shop.test/secure/a?b=1 no-store');
    expect(await follow('/secure', 'shop.test:30080')).toMatch(/^301 https:\/\/shop\.test(?::443)?\/secure /);
    expect(
      await Promise.all(['/away', '/old', '/old/a?b', '/page-1?b', '/older'].map((target) => follow(target, 'shop.test:30080'))),
    ).toEqual([
      '308 https://new.test:8443/away no-store',
      `302 http://shop.test:${main}/ no-store`,
      `302 http://shop.test:${main}/a?b no-store`,
      '303 http://new.test/pages?b no-store',
      '404 undefined undefined',
    ]);
  });

  it('answers the preflight requests of allowed origins, and marks their other responses', async () => {
    const listed = { AllowOrigins: ['https://a.test:443', 'https://*.b.test:8443'], AllowMethods: ['PUT', 'GET'], ExposeHeaders: ['x-id'] };
    const open = { AllowOrigins: ['*'], AllowMethods: ['*'], AllowHeaders: ['*'], AllowCredentials: true, MaxAge: 60 };
    const main = await serve(
      { Matches: [{ Path: { Match: 'prefix', Value: '/listed' }, Method: 'PUT' }], Filters: { CORS: listed }, ...to('shop') },
      { ...path('/open'), Filters: { CORS: open }, ...to('shop') },
    );
    const send = async (method: string, target: string, headers: Record<string, string>) => {
      const answer = await ask(main, target, { method, headers });
      const granted = Object.entries(answer.headers).filter(([name]) => name.startsWith('access-control-'));
      return {
        status: answer.status,
        vary: answer.headers.vary,
        ...Object.fromEntries(granted.map(([name, value]) => [name.slice(15), value])),
      };
    };
    const preflight = (target: string, origin: string, method = 'PUT') =>
      send('OPTIONS', target, { origin, 'access-control-request-method': method, 'access-control-request-headers': 'x-a, x-b' });
    const answered = { status: 200, vary: 'origin,access-control-request-method,access-control-request-headers' };
    const plain = { status: 200, vary: 'origin' };

    for (const origin of ['https://a.test', 'https://x.y.B.test:8443']) {
      const granted = { 'allow-origin': origin, 'expose-headers': 'x-id' };
      expect(await preflight('/listed', origin)).toEqual({ ...answered, ...granted, 'allow-methods': 'PUT, GET', 'max-age': '5' });
      expect(await send('PUT', '/listed', { origin })).toEqual({ ...plain, ...granted });
    }
    const others = ['http://a.test', 'https://a.test.evil', 'https://axtest', 'https://b.test:8443', 'https://x.b.test', 'null'];
    for (const origin of others)
      expect([await preflight('/listed', origin), await send('PUT', '/listed', { origin })], origin).toEqual([plain, plain]);
    expect([await send('PUT', '/listed', {}), await preflight('/listed', 'https://a.test', 'DELETE')]).toEqual([plain, { status: 404 }]);
    expect(await preflight('/open', 'http://any.test:81', 'PATCH')).toEqual({
      ...answered,
      'allow-origin': 'http://any.test:81',
      'allow-credentials': 'true',
      'allow-methods': 'PATCH',
      'allow-headers': 'x-a, x-b',
      'max-age': '60',
    });
  });

  it('calls a server outside the mesh, and speaks HTTP to a service with the protocol tcp', async () => {
    const outside = { Services: [{ Name: 'shop', Address: `127.0.0.1:${await mesh.listen(createEchoApp('outside'))}` }] };
    const { main, raw } = await listen({ main: {}, raw: { Protocol: 'tcp' } });
    await route('main', {
      Rules: [{ ...path('/out'), ...outside }, { ...path('/db'), Services: [{ Name: 'db', Protocol: 'http' }] }, to('shop')],
    });
    await route('raw', outside);
    await expect
      .poll(() => Promise.all(['/out', '/db', '/'].map((target) => appAt(main, 'any', target))))
      .toEqual(['outside', 'db', 'shop']);
    await expect.poll(() => appAt(raw, 'any')).toBe('outside');
  });

  it('verifies the certificates of backends, and shows them its own', async () => {
    const [server, client, other] = [
      await hostCertificate('bank.test'),
      await hostCertificate('edge.test'),
      await hostCertificate('bank.test'),
    ];
    const app = await mesh.listen(secureApp(server, { requestCert: true, ca: client.ca }));
    await mesh.write(
      { Kind: 'inline-certificate', Name: 'client', ...client.pair },
      { Kind: 'service-defaults', Name: 'bank', Protocol: 'tcp' },
    );
    await mesh.service('bank', { app });
    const backend = (settings: object, Address = `127.0.0.1:${app}`) => ({
      Name: 'bank',
      Address,
      BackendTLS: { ServerName: 'bank.test', CA: server.ca, ...settings },
    });
    const cases = [
      [backend({}), 'bank.test'],
      [backend({ ServerName: 'alias.test', SubjectAltNames: ['spiffe://other/x', 'bank.test'] }), 'alias.test'],
      [backend({}, ''), kind === 'Envoy' ? 503 : 'bank.test'],
      [backend({ CA: other.ca }, ''), 503],
      ...[{ ServerName: 'alias.test' }, { SubjectAltNames: ['spiffe://bank.test'] }, { CA: other.ca }, { CA: '' }].map(
        (each) => [backend(each), 503] as const,
      ),
    ] as const;
    const { main, raw } = await listen({ main: {}, raw: { Protocol: 'tcp' } }, { BackendCertificate: 'client' });
    await route('main', { Rules: cases.map(([service], at) => ({ ...path(`/${at}`), Services: [{ ...service, Protocol: 'http' }] })) });
    await route('raw', { Services: [backend({}, kind === 'Envoy' ? undefined : '')] });
    await expect.poll(() => Promise.all(cases.map((_, at) => appAt(main, 'any', `/${at}`)))).toEqual(cases.map(([, answer]) => answer));
    await expect.poll(() => appAt(raw, 'any')).toBe('bank.test');
    await listen({ main: { Port: main } });
    await expect.poll(() => appAt(main, 'any', '/0')).toBe(503);
  });

  it('sends copies of requests to mirrors, whose failures no client sees', async () => {
    const copies: string[] = [];
    const mirror = async (Name: string, Percent?: number) => {
      const app = createServer(
        (request, response) => void text(request).then((body) => response.writeHead(500).end(String(copies.push(`${Name} ${body}`)))),
      );
      return { Name, Percent, Address: `127.0.0.1:${await mesh.listen(app)}` };
    };
    const Mirrors = [await mirror('never', 0), await mirror('one'), await mirror('two', 100), { Name: 'admin' }];
    const main = await serve({ Filters: { Mirrors }, ...to('shop') });
    expect(await ask(main, '/', { method: 'POST', body: 'order' })).toMatchObject({ app: 'shop', body: 'order' });
    await expect.poll(() => copies.toSorted()).toEqual(['one order', 'two order']);
  });

  it('serves a route whose mirror cannot take HTTP requests, and reports the mirror', async () => {
    const { main } = await listen({ main: {} });
    const Mirrors = [{ Name: 'db' }, { Name: '' }];
    await route('main', { Rules: [{ Filters: { Mirrors }, ...to('shop') }] }, [...BOUND, 'PartiallyInvalid=True UnsupportedValue']);
    await expect.poll(() => appAt(main, 'any')).toBe('shop');
  });

  it('grants a preflight request if any of the rules that differ by a header allows its origin', async () => {
    const ruleFor = (Value: string) => ({
      Matches: [{ Headers: [{ Match: 'exact', Name: 'X-Version', Value }] }],
      Filters: { CORS: { AllowOrigins: [`https://${Value}.test`] } },
      ...to('shop'),
    });
    const main = await serve(ruleFor('one'), ruleFor('two'));
    const grantFor = async (name: string) => {
      const headers = {
        origin: `https://${name}.test`,
        'access-control-request-method': 'GET',
        'access-control-request-headers': 'a, x-version',
      };
      return (await ask(main, '/', { method: 'OPTIONS', headers })).headers['access-control-allow-origin'];
    };
    expect(await Promise.all(['one', 'two', 'three'].map(grantFor))).toEqual(['https://one.test', 'https://two.test', undefined]);
  });

  it('chooses among the listeners of a port by the server name, and keeps the connections of the others at a change', async () => {
    const [site, bank] = [await hostCertificate('*.site.test'), await hostCertificate('bank.site.test')];
    const [[Port = 0], TLS] = [await freePorts(1), tls('inline-certificate', 'site')];
    await mesh.write({ Kind: 'inline-certificate', Name: 'site', ...site.pair });
    const named = (label: string, fields: object) => ({ Port, ServerName: `${label}.site.test`, Protocol: 'tcp', ...fields });
    const web = { Protocol: 'http', TLS };
    const listeners = {
      all: named('*', web),
      blog: named('blog', web),
      db: named('db', { TLS }),
      bank: named('bank', {}),
      idle: named('idle', {}),
    };
    await listen(listeners);
    await route('all', { Rules: [to('shop')] });
    await route('all', { Rules: [to('wiki')], Hostnames: ['blog.site.test'] });
    await route('blog', { Rules: [to('blog')] });
    await route('db', to('db'));
    await route('bank', { Services: [{ Name: 'bank', Address: `127.0.0.1:${await mesh.listen(secureApp(bank))}` }] });
    const call = (name: string, host = name) => secureAppAt(Port, `${name}.site.test`, site.ca, `${host}.site.test`);
    await expect.poll(() => secureAppAt(Port, 'bank.site.test', bank.ca)).toBe('bank.site.test');
    await expect
      .poll(() => Promise.all([call('a', 'b'), call('blog'), call('db'), call('a', 'blog'), call('blog', 'a')]))
      .toEqual(['shop', 'blog', 'db', 421, 421]);
    for (const name of ['idle.site.test', 'other.test', undefined])
      await expect(namesShown(Port, name)).rejects.toMatchObject({ code: 'ECONNRESET' });

    const open = await handshake(Port, { servername: 'blog.site.test', ca: site.ca });
    await listen({ ...listeners, idle: named('idle', web) });
    await expect.poll(() => call('idle')).toBe(404);
    expect(await send(open, '/', { headers: { host: 'blog.site.test' } })).toMatchObject({ status: 200 });
  });

  it('admits only clients with a certificate of its ClientCA', async () => {
    const [site, first, second] = [await hostCertificate('site.test'), await hostCertificate('first'), await hostCertificate('second')];
    await mesh.write({ Kind: 'inline-certificate', Name: 'site', ...site.pair });
    const trusting = ({ ca: ClientCA }: HostCertificate) => ({ TLS: { ...tls('inline-certificate', 'site'), ClientCA } });
    const { main } = await listen({ main: trusting(first) });
    await route('main', { Rules: [to('shop')] });
    const callAs = async (client?: HostCertificate) =>
      (await send(await handshake(main, { servername: 'site.test', ca: site.ca, ...(client && keysOf(client)) }), '/')).status;
    const answers = () => Promise.all([first, second, undefined].map((client) => callAs(client).catch(() => 'refused')));
    await expect.poll(answers).toEqual([200, 'refused', 'refused']);
    await listen({ main: { Port: main, ...trusting(second) } });
    await expect.poll(answers).toEqual(['refused', 200, 'refused']);
  });

  it('case-api-gateway-http-splitter-targets: reaches all services behind nested splitters', async () => {
    const halves = (Name: string, ...names: string[]) => ({
      Kind: 'service-splitter',
      Name,
      Splits: names.map((Service) => ({ Service, Weight: 50 })),
    });
    await mesh.write(halves('texts', 'blog', 'wiki'), halves('all', 'shop', 'texts'));
    const port = await serve(to('all'));
    await expect.poll(() => appsBehind(port)).toEqual(['blog', 'shop', 'wiki']);
  });

  it('case-api-gateway-tcp-simple: relays connections, and is subject to intentions', async () => {
    const { open, denied } = await listen({ open: { Protocol: 'tcp' }, denied: { Protocol: 'tcp' } });
    await route('open', to('db'));
    await route('denied', to('vault'));
    await expect.poll(() => ask(open, '/', { method: 'POST', body: 'hello' })).toMatchObject({ app: 'db', body: 'hello' });
    await expect.poll(() => ask(denied).catch(String)).toMatch(CLOSED);
    await mesh.remove('service-intentions', 'vault');
    await expect.poll(() => ask(denied)).toMatchObject({ app: 'vault' });
  });

  it('case-api-gateway-tcp-conflicted: closes a listener while it has two routes', async () => {
    const { main } = await listen({ main: { Protocol: 'tcp' } });
    await route('', to('db'));
    await expect.poll(() => ask(main)).toMatchObject({ app: 'db' });
    await route('', to('vault'));
    await expect.poll(() => statusOf(mesh, 'api-gateway', 'edge')).toContain('Conflicted=True RouteConflict');
    await expect.poll(() => ask(main).catch(String)).toContain('ECONNREFUSED');
    await mesh.remove('tcp-route', 'route-1');
    await expect.poll(() => ask(main)).toMatchObject({ app: 'db' });
  });

  async function checkOverlappingHosts(Protocol: string, service: string): Promise<void> {
    const [www, api] = [await hostCertificate('www.test'), await hostCertificate('api.test', 'rsa')];
    const Kind = 'inline-certificate';
    await mesh.write(...Object.entries({ www, again: www, api }).map(([Name, { pair }]) => ({ Kind, Name, ...pair })));
    const { one, many } = await listen({
      one: { Protocol, TLS: tls(Kind, 'www') },
      many: { Protocol, TLS: tls(Kind, 'www', 'again', 'api') },
    });
    await route('', Protocol === 'tcp' ? to(service) : { Rules: [to(service)] });
    await expect.poll(() => secureAppAt(one, 'www.test', www.ca)).toBe(service);
    await expect.poll(() => secureAppAt(many, 'api.test', api.ca)).toBe(service);
    expect([await namesShown(one, 'api.test'), await namesShown(one)]).toEqual(['DNS:www.test', 'DNS:www.test']);
    expect(await namesShown(many, 'www.test')).toMatch(/^URI:spiffe:.*\/svc\/edge$/);
    const renewed = await hostCertificate('www.test');
    await mesh.write({ Kind, Name: 'www', ...renewed.pair });
    await expect.poll(() => secureAppAt(one, 'www.test', renewed.ca)).toBe(service);
  }

  it('case-api-gateway-http-tls-overlapping-hosts: shows its leaf for a name in two certificates', () =>
    checkOverlappingHosts('http', 'shop'));

  it('case-api-gateway-tcp-tls-overlapping-hosts: shows its leaf for a name in two certificates', () => checkOverlappingHosts('tcp', 'db'));

  it('chooses among certificates in files by their names, and reads a replaced one', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lictor-certificates-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const Kind = 'file-system-certificate';
    const install = async (Name: string): Promise<string> => {
      const { pair, ca } = await hostCertificate(Name);
      const file = join(folder, Name);
      await writeFile(`${file}.new`, `${pair.Certificate}\n${pair.PrivateKey}`);
      await rename(`${file}.new`, file);
      await mesh.write({ Kind, Name, Certificate: file, PrivateKey: file });
      return ca;
    };
    const [www, api] = [await install('www.test'), await install('api.test')];
    const { main } = await listen({ main: { TLS: tls(Kind, 'www.test', 'api.test') } });
    await route('main', { Rules: [to('shop')] });
    await expect
      .poll(() => Promise.all([secureAppAt(main, 'www.test', www), secureAppAt(main, 'api.test', api)]))
      .toEqual(['shop', 'shop']);
    const renewed = await install('api.test');
    await expect.poll(() => secureAppAt(main, 'api.test', renewed)).toBe('shop');
  });

  it('serves its other listeners while the file of a certificate is missing', async () => {
    const www = await hostCertificate('www.test');
    const missing = join(mesh.agent.folder, 'missing.pem');
    await mesh.write(
      { Kind: 'file-system-certificate', Name: 'missing', Certificate: missing, PrivateKey: missing },
      { Kind: 'inline-certificate', Name: 'present', ...www.pair },
    );
    const { whole } = await listen({
      broken: { TLS: tls('file-system-certificate', 'missing') },
      whole: { TLS: tls('inline-certificate', 'present') },
    });
    await route('', { Rules: [to('shop')] });
    await expect.poll(() => secureAppAt(whole, 'www.test', www.ca)).toBe('shop');
  });

  it('takes the most specific rule that matches', async () => {
    const port = await serve(
      to('shop'),
      { ...to('blog'), Matches: [{ Method: 'PUT' }, { Headers: [{ Name: 'X-App', Match: 'suffix', Value: 'log' }] }] },
      { ...to('wiki'), Matches: [{ Query: [{ Name: 'page', Match: 'regex', Value: '[0-9]+' }] }] },
      { ...to('blog'), ...path('/a') },
      { ...to('wiki'), ...path('/a', 'exact') },
      path('/closed'),
    );
    const expected = { '/': 'shop', '/?page=12': 'wiki', '/?page=x': 'shop', '/a': 'wiki', '/a/b?page=1': 'blog', '/closed': 500 };
    for (const [target, app] of Object.entries(expected)) expect(await appAt(port, 'any', target), target).toBe(app);
    expect(await ask(port, '/', { method: 'PUT' })).toMatchObject({ app: 'blog' });
    expect(await ask(port, '/', { headers: { 'x-app': 'blog' } })).toMatchObject({ app: 'blog' });
  });

  it("rewrites and filters a request, which then passes the service's own router", async () => {
    const Destination = { Service: 'wiki', PrefixRewrite: '/pages/', RequestHeaders: { Set: { 'x-by': 'router', 'x-router': '1' } } };
    await mesh.write({ Kind: 'service-router', Name: 'blog', Routes: [{ Match: { HTTP: { PathPrefix: '/old/' } }, Destination }] });
    onTestFinished(() => mesh.remove('service-router', 'blog'));
    const port = await serve(
      {
        ...path('/v1'),
        Filters: { URLRewrite: { Path: '/' }, Headers: [{ Set: { 'x-by': 'rule', 'x-rule': '1' } }] },
        ResponseFilters: { Headers: [{ Set: { 'x-internal': 'no' } }] },
        Services: [{ Name: 'blog', Filters: { Headers: [{ Set: { 'X-By': 'service' } }] } }],
      },
      { ...path('/n/[0-9]+', 'regex'), Filters: { URLRewrite: { Path: '/old/number', Hostname: 'inner.test' } }, ...to('blog') },
    );
    expect(await ask(port, '/v1')).toMatchObject({ app: 'blog', target: '/' });
    expect(await ask(port, '/v1/new?a=1')).toMatchObject({ app: 'blog', target: '/new?a=1', headers: { 'x-internal': 'no' } });
    const received = { 'x-by': 'service', 'x-rule': '1', 'x-router': '1' };
    expect(await ask(port, '/v1/old/x')).toMatchObject({ app: 'wiki', target: '/pages/x', received });
    expect(await ask(port, '/n/42?a=1')).toMatchObject({ app: 'wiki', target: '/pages/number?a=1', received: { host: 'inner.test' } });
    expect(await ask(port, '/old/x')).toMatchObject({ status: 404 });
  });

  it('retries and times out as the filters of a rule say', async () => {
    const port = await serve(
      to('flaky'),
      { ...to('flaky'), ...path('/again'), Filters: { RetryFilter: { NumRetries: 2, RetryOnStatusCodes: [409] } } },
      { ...to('flaky'), ...path('/silent'), Filters: { TimeoutFilter: { RequestTimeout: '100ms', IdleTimeout: '10s' } } },
    );
    expect(await Promise.all(['/once', '/again', '/silent'].map((target) => appAt(port, 'any', target)))).toEqual([409, 204, 504]);
  });

  it('exposes no path outside of its rules, and believes no claim of identity', async () => {
    const port = await serve(
      { ...to('shop'), ...path('/pub/') },
      { ...to('shop'), ...path('/img'), Filters: { URLRewrite: { Path: '/pub/' } } },
    );
    const refused = { '/pub/../x': 404, '/pub/%2E%2e/x': 404, '/pub/..%2Fx': 400, '/img../x': 404 };
    for (const [target, status] of Object.entries(refused)) expect(await appAt(port, 'any', target), target).toBe(status);
    // Newer versions of Envoy resolve this segment themselves.
    expect(await appAt(port, 'any', '/pub/..;/x')).toBeOneOf([400, 404]);
    expect(await ask(port, '/pub/a%2Fb')).toMatchObject({ target: '/pub/a%2Fb' });
    expect(await ask(port, '/pub/', { headers: { 'x-big': 'x'.repeat(62 * 1024) } })).toMatchObject({ status: 431 });
    const forged = { 'x-forwarded-client-cert': 'URI=forged', 'x-envoy-original-path': '/forged', 'x-forwarded-proto': 'https' };
    const { received, text } = await ask(port, '/pub/', { headers: { ...forged, 'x-forwarded-for': '192.0.2.1' } });
    // For a client on loopback, Envoy names another address of its machine.
    expect(received).toMatchObject({ 'x-forwarded-for': expect.stringMatching(/^192\.0\.2\.1,[\d.]+$/), 'x-forwarded-proto': 'http' });
    expect(received?.['x-forwarded-client-cert']).toContain('/svc/edge');
    expect(text).not.toContain('forged');
  });

  it('loses no request while a route moves from service to service', async () => {
    const { main } = await listen({ main: {} });
    await route('main', { Rules: [to('shop')] });
    await expect.poll(() => appAt(main, 'any')).toBe('shop');
    const seen = new Set<unknown>([await appAt(main, 'any')]);
    const callUntil = async (app: string): Promise<void> => {
      while (!seen.has(app) && seen.size <= 3) seen.add(await appAt(main, 'any'));
    };
    for (const next of ['blog', 'wiki']) {
      await Promise.all([callUntil(next), callUntil(next), mesh.write({ ...routes[0], Parents: [{ Name: 'edge' }], Rules: [to(next)] })]);
    }
    expect(seen).toEqual(new Set(['shop', 'blog', 'wiki']));
  });
});
