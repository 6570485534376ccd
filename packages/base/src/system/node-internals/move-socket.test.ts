import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { promisify } from 'node:util';
import { MessageChannel } from 'node:worker_threads';
import { describe, expect, it, onTestFinished } from 'vitest';
import { attachSocket, canMoveSockets, type DetachedSocket, detachSocket, isMovable } from './move-socket.ts';

async function connectedPair() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    for (const socket of [client, accepted]) socket.destroy();
    server.close();
  });
  return { client, accepted, count: promisify(server.getConnections.bind(server)) };
}

async function moved(socket: Socket): Promise<Socket> {
  const { port1, port2 } = new MessageChannel();
  const connection = detachSocket(socket);
  port1.postMessage(connection, [connection]);
  const [arrived] = (await once(port2, 'message')) as [DetachedSocket];
  port1.close();
  return attachSocket(arrived);
}

const textOf = async (socket: Socket): Promise<string> => String((await once(socket.resume(), 'data'))[0]);

describe.runIf(canMoveSockets())('moving a socket', () => {
  it('keeps a used connection whole, with the bytes that arrive on the way', async () => {
    const { client, accepted } = await connectedPair();
    client.write('first');
    expect(await textOf(accepted)).toBe('first');
    const moving = moved(accepted);
    client.write('second');
    const socket = await moved(await moving);
    expect(await textOf(socket)).toBe('second');
    expect(socket.remotePort).toBe(client.localPort);
    socket.end('answer');
    expect(await textOf(client)).toBe('answer');
    await once(socket, 'close');
  });

  it('leaves a socket behind that its server counts until it is destroyed, which does not close the connection', async () => {
    const { client, accepted, count } = await connectedPair();
    const socket = await moved(accepted);
    expect(await count()).toBe(1);
    await once(accepted.destroy(), 'close');
    expect(await count()).toBe(0);
    socket.write('still open', () => socket.destroy());
    expect(await textOf(client)).toBe('still open');
  });

  it('takes no socket that has bytes left to write, or is closing', async () => {
    const { accepted } = await connectedPair();
    expect(isMovable(accepted)).toBe(true);
    accepted.cork();
    accepted.write('held');
    expect(isMovable(accepted)).toBe(false);
    await once(accepted.end(), 'finish');
    expect(isMovable(accepted)).toBe(false);
  });
});
