import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { closed } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { probe, send } from '../testing/callee.ts';
import { startEdge } from '../testing/edge.ts';

const TCP = { Protocol: 'tcp', Service: 'api', VirtualHosts: [] };

async function occupyPort() {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { server, Port: (server.address() as AddressInfo).port };
}

describe("a gateway's listeners", () => {
  it('end the start when none of them can open', async () => {
    await expect(startEdge({ Port: (await occupyPort()).Port })).rejects.toThrow('EADDRINUSE');
  });

  it('report a port that is in use, and open it when it is free', async () => {
    const { setListeners, report, dial, clock } = await startEdge();
    const { server, Port } = await occupyPort();
    setListeners({}, { Port });
    await expect.poll(report).toMatchObject({ Listeners: [{ Error: '' }, { Error: expect.stringContaining('EADDRINUSE') }] });
    server.close();
    await clock.advance(5000);
    await expect.poll(async () => probe(await dial(Port))).toContain('200 OK');
  });

  it('finish a request while they drain', async () => {
    const { callee, runtime, dial } = await startEdge();
    const held = new Promise<ServerResponse>((resolve) => (callee.respond = (_, response) => resolve(response)));
    const answer = send(await dial(), '/', { headers: { connection: 'keep-alive' } });
    const response = await held;
    runtime.stopAccepting();
    await expect(dial()).rejects.toThrow('ECONNREFUSED');
    response.end('late');
    expect(await answer).toMatchObject({ body: 'late', headers: { connection: 'close' } });
    await runtime.gatewayHost.listeners.whenDrained();
  });

  it.each([
    ['is removed', []],
    ['leads to another service', [{ ...TCP, Service: 'other' }]],
    ['gets TLS', [{ ...TCP, Certificates: [{ Name: '', ServerNames: [], Source: { Kind: 'leaf' as const } }] }]],
  ])('close a stream after the drain timeout when its listener %s', async (_, listeners) => {
    const { setListeners, dial, clock } = await startEdge(TCP);
    const socket = await dial();
    await probe(socket);
    setListeners(...listeners);
    await clock.advance(29_000);
    expect(await probe(socket)).toContain('200 OK');
    await Promise.all([closed(socket), clock.advance(1000)]);
  });

  it('refuse connections above the limit, and all while the token is refused', async () => {
    const { runtime, dial } = await startEdge({}, { max_inbound_connections: 1 });
    const first = await dial();
    await probe(first);
    await closed((await dial()).resume());
    runtime.tokenRefused('deleted');
    await closed(first);
    await closed((await dial()).resume());
    expect(runtime.context.inboundStats.totals()).toMatchObject({ connections: 1, refused: 2, active: 0 });
  });
});
