import { once } from 'node:events';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { bindToAsyncContext, descriptorOf, listenerHandleOf, plainSocketOf, readInto, setBlocking } from './handles.ts';
import { canMoveSockets } from './move-socket.ts';

it.runIf(process.platform !== 'win32' && Number.parseInt(process.versions.node) >= 26)(
  'the pinned Node has every private part',
  async () => {
    const warn = vi.spyOn(process, 'emitWarning');
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const [accepted] = (await once(server, 'connection')) as [Socket];
    onTestFinished(() => {
      for (const socket of [client, accepted]) socket.destroy();
      server.close();
    });

    const buffer = Buffer.alloc(8);
    let text = '';
    const handle = readInto(accepted, buffer, (bytes) => Boolean((text += buffer.toString('latin1', 0, bytes))));
    client.write('hello');
    await expect.poll(() => text).toBe('hello');
    expect([handle?.reading, typeof handle?.readStart, typeof handle?.readStop]).toEqual([true, 'function', 'function']);
    expect(handle).toHaveProperty('asyncReset');
    expect(handle).toHaveProperty('setBlocking');
    expect(descriptorOf(accepted)).toBeGreaterThan(2);
    expect(listenerHandleOf(server)?.fd).toBeGreaterThan(2);
    expect(plainSocketOf(new TLSSocket(accepted, { isServer: true }))).toBe(accepted);
    expect(canMoveSockets()).toBe(true);
    expect(warn).not.toHaveBeenCalled();
  },
);

it('says once what is off without a part, and nothing about a closed socket', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  bindToAsyncContext(new Socket());
  const socket = Object.assign(new Socket(), { _handle: {} });
  setBlocking(socket, false);
  setBlocking(socket, false);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('lacks setBlocking, so this is off: logging to a'), 'LictorWarning']]);
});
