import { createServer } from 'node:http';
import { freePort } from '@lictor/base/system';
import { connectProxyConfig, decode, type GatewayService, type ProxySnapshot } from '@lictor/protocol/internal';
import { closed } from '@lictor/test-kit';
import { describe, expect, it, vi } from 'vitest';
import { Callee, probe } from '../../testing/callee.ts';
import { rawClient, readToEnd } from '../../testing/raw-client.ts';
import { encodeFrame, FRAME, TUNNEL_PROTOCOL } from '../../tunnel/frame.ts';

const Host = '127.0.0.1';
const ServerName = 'api.default.dc1.internal.test.consul';

/** Turns the sidecar of `api` into a terminating gateway for `api`, which has three instances that answer with their number. */
async function start() {
  const callee = await Callee.start();
  const { Leaf, Inbound } = callee.runtime.context.snapshot as ProxySnapshot;
  const Endpoints = await Promise.all(
    ['1', '2', '3'].map(async (ID) => {
      const server = createServer((_, response) => response.setHeader('x-instance', ID).end());
      const Port = await callee.harness.application((socket) => void server.emit('connection', socket));
      return { ID, Host, Port, Service: 'api', Datacenter: 'dc1', Weight: 1 };
    }),
  );
  const Port = await freePort();
  const Terminated = [{ ServerName, Endpoints, Service: 'api', Leaf, Inbound, Link: {} as GatewayService }];
  callee.update({
    Registration: { ID: 'exit', Kind: 'terminating-gateway', Address: Host, Port, Proxy: decode(connectProxyConfig, {}) },
    Gateway: { Addresses: [{ Name: 'default', Host, Port }], Terminated, Passthroughs: [] },
  });
  await callee.runtime.gatewayHost.open();
  const leaf = await callee.harness.authority.issue({ service: 'web' });
  return { callee, dial: (ALPNProtocols = ['http/1.1']) => rawClient(Port, leaf, { servername: ServerName, ALPNProtocols }) };
}

describe('a terminating gateway', () => {
  it('gives the requests of one connection to its instances in turn', async () => {
    const socket = await (await start()).dial();
    const instances: string[] = [];
    while (instances.length < 6) instances.push(/x-instance: (\d)/.exec(await probe(socket))?.[1] ?? '');
    expect(instances.sort().join('')).toBe('112233');
    await closed(socket.destroy());
  });

  it('records the requests to a linked service that is tapped', async () => {
    const { callee, dial } = await start();
    const record = vi.spyOn(callee.runtime.context.meter.taps, 'record');
    const order = { ID: '1', Filter: {}, PerSecond: 100, Destination: 'api', Node: 'n1', Instance: 'exit' };
    callee.update({ Taps: [order, { ...order, ID: '2', Destination: 'db' }] });
    const socket = await dial();
    await probe(socket);
    await expect.poll(() => record.mock.calls).toMatchObject([[order, { Source: 'web', Path: '/', Status: 200 }]]);
    await closed(socket.destroy());
  });

  it('refuses new streams of its linked services while it drains', async () => {
    const { callee, dial } = await start();
    const tunnel = await dial([TUNNEL_PROTOCOL]);
    callee.runtime.context.isDraining = true;
    tunnel.write(encodeFrame(FRAME.open, 'api'));
    expect(String(await readToEnd(tunnel))).toContain('proxy is shutting down');
  });
});
