import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { createDispatcher } from '@lictor/sdk/connect/undici';
import { API, closed, get, listen, startPrograms } from './testing/harness.ts';

describe('fetch in the mesh', () => {
  it.each(['tcp', 'http2'])('streams large bodies in both directions with the protocol %s', async (protocol) => {
    const { web, api, serve } = await startPrograms(protocol);
    const echo = (request: Readable, response: NodeJS.WritableStream) => request.pipe(response);
    await serve(protocol === 'tcp' ? api.createServer(echo) : api.createHttp2Server(echo));
    const chunks = Array.from({ length: 128 }, () => randomBytes(65_536));
    const response = await web.fetch(API, { method: 'POST', body: Readable.from(chunks), duplex: 'half' });
    expect(Buffer.concat(chunks).equals(await response.bytes())).toBe(true);
    expect([await get(web, '/', { method: 'PUT', body: 'größe' }), await get(web, '/', { method: 'HEAD' })]).toEqual(['200 größe', '200 ']);
  });

  it('follows routes, retries and splits', async () => {
    const { web, api, serve, enter, configure } = await startPrograms('http');
    await configure('service-intentions', { Sources: [{ Name: 'web', Action: 'allow' }] }, 'next');
    let calls = 0;
    await serve(api.createServer((_, response) => response.end('old')));
    const next = await enter('next');
    await serve(
      next.createServer(({ url }, response) => response.writeHead(url === '/flaky' && ++calls < 3 ? 500 : 200).end(url)),
      'next',
    );
    const Destination = { Service: 'next', PrefixRewrite: '/', NumRetries: 2, RetryOnStatusCodes: [500] };
    await configure('service-router', { Routes: [{ Match: { HTTP: { PathPrefix: '/v2/' } }, Destination }] });
    await expect.poll(() => get(web, '/v2/a')).toBe('200 /a');
    expect([await get(web, '/v2/flaky'), calls, await get(web)]).toEqual(['200 /flaky', 3, '200 old']);
    await configure('service-splitter', { Splits: [{ Weight: 100, Service: 'next' }] });
    await expect.poll(() => get(web)).toBe('200 /');
  });

  it('refuses other hosts, also after a redirect', async () => {
    const { web, api, serve } = await startPrograms();
    const location = `http://127.0.0.1:${await listen(createServer((_, response) => response.end()))}/`;
    await serve(api.createServer((_, response) => response.writeHead(302, { location }).end()));
    for (const url of [location, API]) await expect(web.fetch(url)).rejects.toMatchObject({ cause: { kind: 'invalid' } });
    await expect(once(httpGet(location, { agent: web.httpAgent }), 'response')).rejects.toThrow('is not a host of the mesh');
  });

  it('answers 503 without an instance, and fails after the program has left', async () => {
    const { web } = await startPrograms();
    expect(await get(web)).toMatch(/^503 /);
    await expect(web.connect('api')).rejects.toMatchObject({ kind: 'unavailable' });
    await web.close();
    await expect(get(web)).rejects.toMatchObject({ cause: { kind: 'closed' } });
  });

  it('resolves further upstreams after names that lead nowhere', async () => {
    const { web, api, serve } = await startPrograms();
    const names = ['a/b c', '*', 'x'.repeat(1000), 'api.service.nowhere.consul', 'missing.query.consul'];
    await Promise.all(names.map((name) => expect(web.connect(name)).rejects.toMatchObject({ name: 'MeshError' })));
    await serve(api.createServer((_, response) => response.end('found')));
    expect(await get(web)).toBe('200 found');
  });

  it('passes an abort on to the server', async () => {
    const { web, api, serve } = await startPrograms();
    const abort = new AbortController();
    let ended: Promise<unknown> | undefined;
    await serve(
      api.createServer((_, response) => {
        ended = closed(response);
        abort.abort();
      }),
    );
    await expect(get(web, '/', { signal: abort.signal })).rejects.toMatchObject({ name: 'AbortError' });
    await ended;
  });
});

describe('the dispatcher', () => {
  it('sends what undici describes, and refuses what would corrupt the connection', async () => {
    const { web, api, serve } = await startPrograms();
    await serve(
      api.createServer((request, response) =>
        request.resume().on('end', () => response.end(`${request.url} ${String(request.headers.a)}`)),
      ),
    );
    const send = (options: object) => createDispatcher(web).request({ origin: API, method: 'POST', path: '/', ...options });
    expect(await (await send({ query: { q: 'a b' }, headers: ['A', '1', 'a', '2'], body: 'x' })).body.text()).toBe('/?q=a%20b 1, 2');
    await expect(send({ headers: { a: '1\r\nb: 2' } })).rejects.toThrow('Invalid character');
    await expect(send({ path: '/a b' })).rejects.toThrow('no spaces');
    await expect(send({ method: 'GET /' })).rejects.toThrow('invalid method');
    for (const body of ['long', ['long'], ['s'], null])
      await expect(send({ headers: { 'content-length': '2' }, body })).rejects.toThrow('content-length is not');
  });

  it('serves the callbacks of undici 7', async () => {
    const { web, api, serve } = await startPrograms();
    await serve(api.createServer((_, response) => response.end('body')));
    const seen: unknown[] = [];
    const note = (value: number | Buffer) => seen.push(String(value)) > 0;
    await new Promise((onComplete, onError) =>
      web.dispatcher.dispatch({ origin: API, method: 'GET', path: '/' }, { onHeaders: note, onData: note, onComplete, onError }),
    );
    expect(seen).toEqual(['200', 'body']);
  });
});

describe('the agent for node:http', () => {
  it('opens a connection through the mesh and uses it again', async () => {
    const { web, api, serve } = await startPrograms();
    await serve(api.createServer(({ caller, socket }, response) => response.end(`${caller.service} ${socket.remotePort}`)));
    const send = async () => text((await once(httpGet(API, { agent: web.httpAgent }), 'response'))[0] as IncomingMessage);
    const first = await send();
    expect([first, await send()]).toEqual([expect.stringMatching(/^web \d+$/), first]);
  });

  it('serves node:https too', async () => {
    const { web, api, serve } = await startPrograms();
    await serve(api.createServer(({ caller, headers }, response) => response.end(`${caller.service} ${headers.host}`)));
    const [response] = await once(httpsGet('https://api.service.consul/', { agent: web.httpAgent }), 'response');
    expect(await text(response as IncomingMessage)).toBe('web api.service.consul');
  });
});

describe('waitFor', () => {
  it('says once what it still waits for, and goes on waiting', async () => {
    const { web, api, serve, cluster, warnings } = await startPrograms();
    const reminders = () => warnings.filter((message) => message === 'still waiting for a service').length;
    await expect(web.connect('api')).rejects.toMatchObject({ kind: 'unavailable' });
    const waiting = web.waitFor('api');
    await expect.poll(() => cluster.clock.advance(5000).then(reminders)).toBe(1);
    await cluster.clock.advance(10_000);
    expect(reminders()).toBe(1);
    await Promise.all([waiting, serve(api.createServer())]);
  });
});

describe.each(['tcp', 'http'])('the built-in proxy with the protocol %s', (protocol) => {
  it('is called by a program', async () => {
    const { web, agent } = await startPrograms(protocol);
    await agent.addService({ name: 'api', port: await listen(createServer((_, response) => response.end('behind a sidecar'))) });
    await expect.poll(() => get(web)).toBe('200 behind a sidecar');
  });

  it('calls a program', async () => {
    const { api, agent, serve } = await startPrograms(protocol);
    await serve(api.createServer(({ caller }, response) => response.end(caller.service)));
    const sidecar = await agent.addService({ name: 'web', port: await listen(createServer()), upstreams: ['api'] });
    await expect.poll(async () => (await fetch(`http://127.0.0.1:${sidecar.upstreamPort('api')}`)).text()).toBe('web');
  });
});
