import { createServer } from 'node:http';
import { freePort } from '@lictor/base/system';
import { connectProxyConfig, decode, type UpstreamSnapshot } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { listenedUpstreams } from '../config/from-registration.ts';
import { apiUpstreamOf, Callee, dialForTest, send } from '../testing/callee.ts';

/** Gives the sidecar an upstream that leads to its own service, and returns the upstream's port. */
async function openUpstream(callee: Callee, config: UpstreamSnapshot['Config'] = {}): Promise<number> {
  const port = await freePort();
  const proxy = decode(connectProxyConfig, { Upstreams: [{ DestinationName: 'api', LocalBindPort: port, Config: config }] });
  callee.update({
    Registration: { ID: 'api-sidecar-proxy', Kind: 'connect-proxy', Address: '127.0.0.1', Port: callee.port, Proxy: proxy },
    Upstreams: { 'service//api': apiUpstreamOf({ config }, callee) },
  });
  await callee.runtime.upstreamListeners.apply({ open: listenedUpstreams(proxy), update: [], close: [] });
  return port;
}

it('carries a header of 80 KB to an upstream with max_request_headers_kb = 96', async () => {
  const callee = await Callee.start({ Config: { max_request_headers_kb: 96 } });
  const app = createServer({ maxHeaderSize: 100_000 }, ({ headers }, response) => response.end(String(headers['x-roles']?.length)));
  callee.onConnection = (socket) => app.emit('connection', socket);
  const socket = await dialForTest(await openUpstream(callee));
  expect(await send(socket, '/', { headers: { 'x-roles': 'a'.repeat(80_000) } })).toMatchObject({ status: 200, body: '80000' });
});

it("queues the HTTP requests of more connections than a registration's max_connections", async () => {
  const callee = await Callee.start();
  const port = await openUpstream(callee, { limits: { max_connections: 1 } });
  const sockets = await Promise.all([1, 2, 3].map(() => dialForTest(port)));
  const answers = await Promise.all(sockets.map((socket) => send(socket, '/')));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 200]);
  expect(callee.runtime.context.inboundStats.totals().connections).toBe(1);
});
