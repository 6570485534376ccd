import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, createServer as createHttp2Server } from 'node:http2';
import { text } from 'node:stream/consumers';
import { connectChat, serveChat } from '@lictor/traffic/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask } from './support/apps.ts';
import { PROXIES, TestMesh } from './support/mesh.ts';

// In this folder, a title that begins with `case-` names the like scenario in test/integration/connect/envoy of Consul's repository.
let mesh: TestMesh;
let ports: Record<'api' | 'events' | 'chat' | 'modern', number>;

const intention = (Name: string, Action: string) => ({ Kind: 'service-intentions', Name, Sources: [{ Name: 'web', Action }] });

describe.each(PROXIES)('with %s proxies', (kind) => {
  const events = createServer();

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    const protocols = { api: 'http', events: 'http', chat: 'grpc', modern: 'http2' };
    await mesh.write(...Object.entries(protocols).map(([Name, Protocol]) => ({ Kind: 'service-defaults', Name, Protocol })));
    const modern = createHttp2Server((request, response) => request.pipe(response));
    await Promise.all([mesh.service('api'), mesh.service('events', { app: events }), mesh.service('modern', { app: modern })]);
    ports = await mesh.caller('api', 'events', 'chat', 'modern');
  });
  afterAll(() => mesh.stop());

  describe('two sidecars', () => {
    it('case-http: speak HTTP when their registrations say so', async () => {
      const [port = 0] = await freePorts(1);
      const Config = { protocol: 'http' };
      await mesh.service('store', { proxy: { Config } });
      await mesh.service('shop', { proxy: { Upstreams: [{ DestinationName: 'store', LocalBindPort: port, Config }] } });
      const answer = await ask(port, '/cart?item=1', { method: 'POST', body: 'hello', headers: { connection: 'x-hop', 'x-hop': '1' } });
      expect(answer).toMatchObject({ status: 200, app: 'store', target: '/cart?item=1', body: 'hello' });
      expect(answer.received).not.toHaveProperty('x-hop');
    });

    it('case-http-badauthz: answer 403 while an intention denies the caller', async () => {
      await mesh.write(intention('api', 'deny'));
      await expect
        .poll(() => ask(ports.api))
        .toMatchObject({ status: 403, text: expect.stringMatching(kind === 'Envoy' ? /RBAC/ : /web.*api/) });
      await mesh.write(intention('api', 'allow'));
      await expect.poll(() => ask(ports.api)).toMatchObject({ app: 'api' });
    });

    it('case-grpc: carry streams and statuses, and deny in the terms of gRPC', async () => {
      await mesh.service('chat', { app: await serveChat((served) => served.pipe(served)) });
      const open = connectChat(ports.chat);
      await expect.poll(() => open().end('ping').toArray()).toEqual(['ping']);
      await expect(open('/test/Missing').toArray()).rejects.toThrow('UNIMPLEMENTED');
      const call = open();
      for (const message of ['one', 'two']) {
        call.write(message);
        expect(await once(call, 'data')).toEqual([message]);
      }
      await Promise.all([once(call, 'error'), mesh.write(intention('chat', 'deny'))]);
      await expect.poll(() => open().end('ping').toArray().catch(String)).toContain('PERMISSION_DENIED');
    });

    it('case-http2: translate between the versions of HTTP, with bodies of megabytes', async () => {
      const body = '0123456789'.repeat(500_000);
      const postByHttp2 = (port: number): Promise<string> => {
        const client = connect(`http://127.0.0.1:${port}`);
        onTestFinished(() => client.destroy());
        return text(client.request({ ':method': 'POST' }).end(body));
      };
      expect((await postByHttp2(ports.modern)) === body).toBe(true);
      expect((await postByHttp2(ports.api)).includes(body)).toBe(true);
      expect((await ask(ports.modern, '/', { method: 'POST', body })).text === body).toBe(true);
    });

    it('carry a WebSocket to its orderly close', async () => {
      const socket = new WebSocket(`ws://127.0.0.1:${ports.api}/live`);
      await once(socket, 'open');
      for (const message of ['one', 'two']) {
        socket.send(message);
        expect(await once(socket, 'message')).toMatchObject([{ data: message }]);
      }
      socket.close(1000);
      expect(await once(socket, 'close')).toMatchObject([{ code: 1000, wasClean: true }]);
    });

    it('pass on server-sent events one by one, and tell the server when the client leaves', async () => {
      const answer = fetch(`http://127.0.0.1:${ports.events}`);
      const response = (await once(events, 'request'))[1] as ServerResponse;
      response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
      const reader = (await answer).body?.pipeThrough(new TextDecoderStream()).getReader();
      for (const event of ['data: one\n\n', 'data: two\n\n']) {
        response.write(event);
        expect((await reader?.read())?.value).toBe(event);
      }
      await Promise.all([once(response, 'close'), reader?.cancel()]);
    });

    it('case-centralconf: take the protocol and the address for Prometheus from config entries', async () => {
      const central = await TestMesh.startWith(kind);
      onTestFinished(() => central.stop());
      const [metricsPort = 0, otherPort = 0] = await freePorts(2);
      const metricsOn = (port: number) => ({ Config: { envoy_prometheus_bind_addr: `127.0.0.1:${port}` } });
      await central.write(
        { Kind: 'proxy-defaults', Name: 'global', ...metricsOn(metricsPort) },
        ...['web', 'api'].map((Name) => ({ Kind: 'service-defaults', Name, Protocol: 'http' })),
      );
      await central.service('api', { proxy: metricsOn(otherPort) });
      const { api } = await central.caller('api');
      expect(await ask(api)).toMatchObject({ app: 'api' });
      const metrics = (await ask(metricsPort, '/metrics')).text;
      expect(metrics).toMatch(/^envoy_http_downstream_rq_active\{.*envoy_http_conn_manager_prefix="public_listener"/m);
      expect(metrics).toMatch(/^envoy_http_downstream_rq_total\{.*consul_upstream_service="api".* 1$/m);
      expect(metrics).toContain('consul_source_service="web"');
    });
  });
});
