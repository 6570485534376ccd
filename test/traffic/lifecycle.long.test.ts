import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, createEchoApp } from './support/apps.ts';
import { HTTP_EVERYWHERE, TestMesh } from './support/mesh.ts';

async function start() {
  const mesh = await TestMesh.start();
  onTestFinished(() => mesh.stop());
  await mesh.write(HTTP_EVERYWHERE);
  const [port = 0] = await freePorts(1);
  return { mesh, port, upstream: { DestinationName: 'api', LocalBindPort: port } };
}

describe('two sidecars', () => {
  it('finish a request in progress after SIGTERM, and exit then', async () => {
    const { mesh, port, upstream } = await start();
    const app = createServer();
    const sidecars = [await mesh.service('api', { app }), await mesh.service('web', { proxy: { Upstreams: [upstream] } })];
    const answer = ask(port, '/', { headers: { connection: 'keep-alive' } });
    const [, response] = (await once(app, 'request')) as [IncomingMessage, ServerResponse];
    const exits = Promise.all(sidecars.map((sidecar) => sidecar.stop('SIGTERM')));
    await Promise.all(sidecars.map((sidecar) => sidecar.waitFor(/draining/)));
    response.end('late');
    expect(await answer).toMatchObject({ status: 200, text: 'late', headers: { connection: 'close' } });
    expect(await exits).toEqual([0, 0]);
  });

  it('relay bytes as before when their own configuration says tcp', async () => {
    const { mesh, port, upstream } = await start();
    const Config = { protocol: 'tcp' };
    await mesh.service('api', { proxy: { Config } });
    await mesh.service('web', { proxy: { Upstreams: [{ ...upstream, Config }] } });
    const headers = { connection: 'x-one-hop', 'x-one-hop': 'kept' };
    expect(await ask(port, '/a/../b', { headers })).toMatchObject({ target: '/a/../b', received: headers });
  });

  it('follow a change of the protocol in both directions', async () => {
    const { mesh, port, upstream } = await start();
    await mesh.service('api');
    await mesh.service('web', { proxy: { Upstreams: [upstream] } });
    const headers = { connection: 'x-one-hop', 'x-one-hop': 'kept' };
    await mesh.remove('proxy-defaults', 'global');
    await expect.poll(() => ask(port, '/', { headers })).toMatchObject({ received: headers });
    await mesh.write(HTTP_EVERYWHERE, {
      Kind: 'service-router',
      Name: 'api',
      Routes: [{ Match: { HTTP: { PathPrefix: '/' } }, Destination: { PrefixRewrite: '/v2/' } }],
    });
    await expect.poll(() => ask(port)).toMatchObject({ target: '/v2/' });
  });

  it('begin to mirror requests when service-defaults say so', async () => {
    const { mesh, port, upstream } = await start();
    const copies: unknown[] = [];
    await mesh.service('api');
    await mesh.service('shadow', { app: createEchoApp('shadow').on('request', ({ url }) => copies.push(url)) });
    await mesh.service('web', { proxy: { Upstreams: [upstream] } });
    await mesh.write({ Kind: 'service-defaults', Name: 'api', Meta: { 'lictor-mirror-service': 'shadow' } });
    await expect.poll(async () => [(await ask(port, '/x')).app, copies[0]]).toEqual(['api', '/x']);
  });
});
