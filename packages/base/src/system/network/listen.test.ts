import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startListening } from './listen.ts';

async function listen(host: string, port: number): Promise<AddressInfo> {
  const server = startListening(createServer(), { host, port });
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return server.address() as AddressInfo;
}

describe('startListening', () => {
  it.each(['127.0.0.1', 'localhost'])('lets a server listen on %s', async (host) => {
    expect(['127.0.0.1', '::1']).toContain((await listen(host, 0)).address);
  });

  it('leaves the error of a port that is taken to the server', async () => {
    const { port } = await listen('127.0.0.1', 0);
    await expect(listen('127.0.0.1', port)).rejects.toMatchObject({ code: 'EADDRINUSE', syscall: 'listen' });
  });
});
