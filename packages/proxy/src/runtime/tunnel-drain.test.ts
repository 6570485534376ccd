import { connect, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { until } from '@lictor/test-kit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Harness, publicListener } from '../testing/harness.ts';
import { OpenTunnels } from '../tunnel/open-tunnels.ts';

const OPTIONS = { drainTimeoutMs: 60_000 };

it.each(['callee', 'caller'])('keeps a stopping %s until a slow peer that has half-closed can get the end of its stream', async (role) => {
  const add = vi.spyOn(OpenTunnels.prototype, 'add');
  onTestFinished(() => add.mockRestore());
  const harness = await Harness.create();
  onTestFinished(() => harness.close());
  const dialled = Promise.withResolvers<Socket>();
  const callee = await harness.destination('api', await harness.application(dialled.resolve), OPTIONS);
  const caller = await harness.source('web', 'api', OPTIONS);
  const client = connect({ host: '127.0.0.1', port: caller.upstreamPort, allowHalfOpen: true });
  const server = await dialled.promise;
  const isCallee = role === 'callee';
  const { proxy } = isCallee ? callee : caller;
  const [writer, reader] = isCallee ? ([server, client] as const) : ([client, server] as const);
  const tunnel = await until(() => add.mock.calls.flat().find(({ socket }) => (socket.localPort === callee.publicPort) === isCallee));
  let receivedBytes = 0;
  reader.end().on('data', (chunk: Buffer) => (receivedBytes += chunk.length));
  writer.resume();
  await until(() => writer.readableEnded);

  // A corked socket holds its writes, as it does when a slow peer has let the kernel's buffers fill up.
  tunnel.socket.cork();
  writer.end(Buffer.alloc(100_000));
  await until(() => proxy.openStreams === 0);
  const onStopped = vi.fn();
  const stopping = proxy.stop().then(onStopped);
  for (let turn = 0; turn < 10; turn++) await setImmediate();
  expect(onStopped).not.toHaveBeenCalled();

  tunnel.socket.uncork();
  await stopping;
  await until(() => reader.readableEnded);
  expect(receivedBytes).toBe(100_000);
});

it('keeps a stopping caller until a connection that it is still dialling for has delivered its bytes', async () => {
  const harness = await Harness.create();
  onTestFinished(() => harness.close());
  let received = '';
  const port = await harness.application((socket) => socket.end().on('data', (chunk: Buffer) => (received += chunk.toString())));
  const callee = await harness.sidecar('api', { publicListener: publicListener(port) });
  const dialled = Promise.withResolvers<Socket>();
  harness.addInstance('api', await harness.application(dialled.resolve));
  const caller = await harness.source('web', 'api', OPTIONS);
  connect(caller.upstreamPort, '127.0.0.1').end('last words').resume();
  const slowLink = await dialled.promise;

  const stopping = caller.proxy.stop();
  slowLink.pipe(connect(callee.publicPort, '127.0.0.1').on('error', () => undefined)).pipe(slowLink);
  await stopping;
  await until(() => received !== '');
  expect(received).toBe('last words');
});
