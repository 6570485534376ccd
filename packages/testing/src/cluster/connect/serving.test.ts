import { once } from 'node:events';
import { IncomingMessage, type RequestListener } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import Fastify from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import { callerOf } from '@lictor/sdk/connect';
import { asCaller, connect } from '@lictor/sdk/connect/fastify';
import { createDispatcher } from '@lictor/sdk/connect/undici';
import { API, closed, echoes, get, listen, onlyPaths, startPrograms } from './testing/harness.ts';

describe.each([
  ['http', 'createServer'],
  ['http2', 'createHttp2Server'],
] as const)('a server for %s', (protocol, method) => {
  const create = method as 'createServer';

  it('decides on the canonical path, and shows it to the handler with the caller', async () => {
    const { web, api, serve, intend } = await startPrograms(protocol);
    await serve(api[create]((request, response) => response.end(`${request.caller.service} ${request.url}`)));
    await intend(onlyPaths('/public'));
    await expect.poll(() => get(web, '/admin')).toMatch(/^403 /);
    const send = (path: string) => createDispatcher(web).request({ origin: API, method: 'GET', path });
    expect((await send('/public/../admin')).statusCode).toBe(403);
    expect(await (await send('/admin/../public/a?b=1')).body.text()).toBe('web /public/a?b=1');
  });

  it("names the denying rule only to a caller that has negotiated HTTP, which a gateway's TCP listener does not", async () => {
    const { web, api, serve, intend } = await startPrograms(protocol);
    await serve(api[create]((_, response) => response.end()));
    await intend(onlyPaths('/public'));
    await expect.poll(() => get(web, '/admin')).toMatch(/^403 RBAC: access denied: /);
    const socket = await web.connect('api');
    onTestFinished(() => void socket.destroy());
    if (protocol === 'http') socket.write('GET /admin HTTP/1.0\r\nhost: api\r\n\r\n');
    const response = protocol === 'http' ? socket : connectHttp2(API, { createConnection: () => socket }).request({ ':path': '/admin' });
    expect(await text(response)).toMatch(/RBAC: access denied\n$/);
  });

  it('shows the handler the headers as the rules have left them', async () => {
    const { web, api, serve } = await startPrograms(protocol);
    await serve(api[create]((request, response) => response.end(JSON.stringify([request.headers, request.rawHeaders]))));
    const seen = await get(web, '/', { headers: { 'x-envoy-original-path': '/forged', 'x-kept': 'kept-value' } });
    expect([seen.includes('forged'), seen.match(/kept-value/g)?.length, seen.match(/svc\/web/g)?.length]).toEqual([false, 2, 2]);
  });

  it('ends exactly the requests in progress that a new rule denies', async () => {
    const { web, api, serve, intend } = await startPrograms(protocol);
    const finish = Promise.withResolvers<string>();
    await serve(
      api[create]((_, response) => {
        response.write('begun');
        void finish.promise.then((rest) => response.end(rest));
      }),
    );
    const [denied, allowed] = [await web.fetch(`${API}/admin`), await web.fetch(`${API}/public`)];
    await intend(onlyPaths('/public'));
    await expect(denied.text()).rejects.toThrow('terminated');
    finish.resolve(' and ended');
    expect(await allowed.text()).toBe('begun and ended');
  });

  it('is deregistered when the program leaves, and finishes its requests', async () => {
    const { web, api, serve, manage } = await startPrograms(protocol);
    const arrived = Promise.withResolvers<() => void>();
    await serve(api[create]((_, response) => arrived.resolve(() => response.end('late'))));
    const answer = get(web);
    const respond = await arrived.promise;
    const leaving = api.close();
    await expect.poll(() => manage('GET agent/services')).toMatch(/^{}/);
    respond();
    expect(await answer).toBe('200 late');
    await leaving;
  });

  it('is made of fastify by the plugin', async () => {
    const { web, agent, intend, manage } = await startPrograms(protocol);
    await intend(onlyPaths('/public'));
    const fastify = Fastify((protocol === 'http2' ? { http2: true } : {}) as object);
    onTestFinished(() => fastify.close());
    fastify.register(connect, { service: 'api', client: agent.client });
    fastify.get('/public', (request) => request.caller.service).get('/admin', () => 'secret');
    const address = await fastify.listen({ port: 0 });
    await web.waitFor('api');
    await expect.poll(() => get(web, '/admin')).toMatch(/^403 /);
    expect(await get(web, '/public')).toBe('200 web');
    expect(fastify.addresses()).toHaveLength(1);
    await expect(fetch(`${address}/public`)).rejects.toThrow('fetch failed');
    expect((await fastify.inject('/admin')).body).toBe('secret');
    await fastify.close();
    expect(await manage('GET agent/services')).toMatch(/^{}/);
  });
});

describe('a request of fastify.inject', () => {
  it('has the caller that asCaller names, and no other', async () => {
    const { agent } = await startPrograms();
    await using fastify = Fastify();
    fastify.register(connect, { service: 'api', client: agent.client, logger: console });
    fastify.post('/', ({ caller, body }) => ({ caller, body }));
    const request = { method: 'POST', url: '/', payload: { size: 1 } } as const;
    const send = async (options: object) => (await fastify.inject({ ...request, ...options })).json<object>();
    const peer = { service: 'east/web', datacenter: 'dc2', uri: 'spiffe://east.consul/ns/default/dc/dc2/svc/web' };
    expect(await Promise.all([send(asCaller('web')), send(asCaller(peer)), send({ headers: { caller: 'web' } })])).toMatchObject([
      { caller: { service: 'web', datacenter: 'dc1' }, body: { size: 1 } },
      { caller: peer },
      { statusCode: 500, message: expect.stringContaining("asCaller('NAME')") },
    ]);
  });
});

describe("fastify's logger", () => {
  it('gets the log of the mesh', async () => {
    const { api, serve, agent } = await startPrograms();
    await serve(api.createServer());
    const lines: unknown[] = [];
    await using fastify = Fastify({ logger: { stream: { write: (line) => void lines.push(JSON.parse(line)) } } });
    await fastify.register(connect, { service: 'other', client: agent.client });
    await fastify.mesh.waitFor('api');
    await expect(fastify.mesh.connect('api')).rejects.toMatchObject({ kind: 'denied' });
    expect(lines).toContainEqual(expect.objectContaining({ level: 40, msg: 'connection denied', service: 'api' }));
  });
});

describe('a server', () => {
  it('keeps the caller when a handler replaces the prototype of the request, as Express does', async () => {
    const { web, api, serve } = await startPrograms();
    const application: RequestListener = (request, response) => {
      Object.setPrototypeOf(request, Object.create(IncomingMessage.prototype) as object);
      response.end(JSON.stringify(callerOf(request)));
    };
    await serve(api.createServer(application));
    expect(await get(web, '/whoami')).toMatch(/^200 {"service":"web","datacenter":"dc1","uri":"spiffe:.*\/svc\/web"}$/);
  });

  it('applies the rules to upgrades, before and after they have happened', async () => {
    const { web, api, serve, intend } = await startPrograms('http');
    const server = api.createServer().on('upgrade', (_, socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
      socket.pipe(socket);
    });
    await serve(server);
    const options = { origin: API, path: '/chat', protocol: 'websocket' };
    const { socket, headers } = await createDispatcher(web).upgrade(options);
    expect([headers.upgrade, headers.connection, await echoes(socket)]).toEqual(['websocket', 'upgrade', true]);
    await Promise.all([closed(socket), intend(onlyPaths('/public'))]);
    const again = await web.connect('api');
    again.write('GET /chat HTTP/1.1\r\nhost: api\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
    expect(await text(again)).toMatch(/^HTTP\/1.1 403 Forbidden\r\n/);
  });

  it('refuses targets that are no plain paths', async () => {
    const { web, api, serve } = await startPrograms('http');
    await serve(api.createServer((_, response) => response.end()));
    for (const target of ['http://api/admin', '/admin#/../public']) {
      const socket = await web.connect('api');
      socket.write(`GET ${target} HTTP/1.1\r\nhost: api\r\nconnection: close\r\n\r\n`);
      expect(await text(socket)).toMatch(/^HTTP\/1.1 400 /);
    }
  });

  it('speaks HTTP/2 on a connection without ALPN, as a TCP proxy opens it', async () => {
    const { web, api, serve } = await startPrograms();
    await serve(api.createHttp2Server((request, response) => response.end(request.caller.service)));
    const socket = await web.connect('api');
    const session = connectHttp2(API, { createConnection: () => socket });
    expect(await text(session.request())).toBe('web');
    session.close();
  });

  it('for TLS admits by intentions, and closes the connections that a new one denies', async () => {
    const { web, api, serve, intend, enter } = await startPrograms();
    const callers: string[] = [];
    await serve(api.createTlsServer((socket) => callers.push(socket.pipe(socket).caller.service)));
    const socket = await web.connect('api');
    expect(await echoes(socket)).toBe(true);
    await expect((await enter('other')).connect('api')).rejects.toMatchObject({ kind: 'denied' });
    await Promise.all([closed(socket), intend({ Action: 'deny' })]);
    await expect(web.connect('api')).rejects.toMatchObject({ kind: 'denied' });
    expect(callers).toEqual(['web']);
  });

  it('resets a revoked connection, so that its caller cannot take a truncated stream for a complete one', async () => {
    const { web, api, serve, intend } = await startPrograms();
    await serve(api.createTlsServer((socket) => socket.pipe(socket)));
    const socket = await web.connect('api');
    expect(await echoes(socket)).toBe(true);
    await Promise.all([expect(text(socket)).rejects.toMatchObject({ code: 'ECONNRESET' }), intend({ Action: 'deny' })]);
  });

  it('follows rules that contain the line separators of Unicode', async () => {
    const { web, api, serve, intend, enter } = await startPrograms('http');
    await serve(api.createServer((_, response) => response.end()));
    await intend({ ...onlyPaths('/a\u2028b'), Description: 'pasted\u2029text' });
    await enter('api');
    await expect.poll(() => get(web)).toMatch(/^403 /);
  });

  it("ignores an ALPN offer that it cannot serve, such as the h2 of Consul's Go programs", async () => {
    const { api, serve, agent } = await startPrograms();
    const port = await serve(api.createTlsServer((socket) => socket.pipe(socket)));
    const { CertPEM: cert, PrivateKeyPEM: key = '' } = (await agent.client.agent.connectLeaf('web')).value;
    const socket = connectTls({ host: '127.0.0.1', port, cert, key, rejectUnauthorized: false, ALPNProtocols: ['h2'] });
    expect([await echoes(socket), socket.alpnProtocol]).toEqual([true, false]);
  });

  it('refuses a caller without a certificate', async () => {
    const { api } = await startPrograms('http');
    const server = api.createServer();
    const socket = connectTls({ host: '127.0.0.1', port: await listen(server), rejectUnauthorized: false });
    const [refusal] = await Promise.all([once(server, 'refused'), closed(socket.resume())]);
    expect(refusal).toEqual(['peer sent no certificate', '127.0.0.1']);
  });

  it('stays registered and passing while it listens, unless that is switched off', async () => {
    const { api, serve, agent, cluster } = await startPrograms();
    await listen(api.createServer(undefined, { register: false }));
    const server = api.createServer(undefined, { register: { ID: 'api-1', Tags: ['v2'] } });
    const Port = await serve(server);
    const services = async () => Object.values(await agent.client.agent.services());
    await agent.client.agent.deregisterService('api-1');
    await cluster.clock.advance(30_000);
    await expect.poll(services).toMatchObject([{ Service: 'api', Port, Tags: ['v2'], Connect: { Native: true } }]);
    expect(Object.values(await agent.client.agent.checks())).toMatchObject([{ Status: 'passing' }]);
    server.close();
    await expect.poll(services).toEqual([]);
  });
});
