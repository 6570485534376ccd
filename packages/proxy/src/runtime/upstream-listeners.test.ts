import { freePort } from '@lictor/base/system';
import { connectProxyConfig, decode } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { listenedUpstreams } from '../config/from-registration.ts';
import { apiUpstreamOf, Callee, dialForTest, send } from '../testing/callee.ts';

it("queues the HTTP requests of more connections than a registration's max_connections", async () => {
  const [callee, port] = [await Callee.start(), await freePort()];
  const config = { limits: { max_connections: 1 } };
  const proxy = decode(connectProxyConfig, { Upstreams: [{ DestinationName: 'api', LocalBindPort: port, Config: config }] });
  callee.update({
    Registration: { ID: 'api-sidecar-proxy', Kind: 'connect-proxy', Address: '127.0.0.1', Port: callee.port, Proxy: proxy },
    Upstreams: { 'service//api': apiUpstreamOf({ config }, callee) },
  });
  await callee.runtime.upstreamListeners.apply({ open: listenedUpstreams(proxy), update: [], close: [] });

  const sockets = await Promise.all([1, 2, 3].map(() => dialForTest(port)));
  const answers = await Promise.all(sockets.map((socket) => send(socket, '/')));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 200]);
  expect(callee.runtime.context.inboundStats.totals().connections).toBe(1);
});
