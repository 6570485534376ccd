import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { hostname } from 'node:os';
import { json, startServer, type TestServer } from '@lictor/test-kit';
import { beforeAll, describe, expect, it } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';

const received = { statsd: '', statsite: '', dogstatsd: '' };
let collector: TestServer;

// The agent stops right after the write, so the tests also show that it sends what is waiting.
beforeAll(async () => {
  const listen = (name: keyof typeof received) =>
    createSocket('udp4', (packet) => (received[name] += packet.toString())).bind(0, '127.0.0.1');
  const statsd = listen('statsd');
  const dogstatsd = listen('dogstatsd');
  const statsite = createServer((socket) => socket.on('data', (bytes) => (received.statsite += bytes.toString()))).listen(0, '127.0.0.1');
  await Promise.all([statsd, dogstatsd, statsite].map((server) => once(server, 'listening')));
  collector = await startServer((_request, response) => json(response, {}));
  const agent = await startLiveAgent(`-hcl=telemetry {
    statsd_address = "localhost:${statsd.address().port}"
    statsite_address = "127.0.0.1:${(statsite.address() as AddressInfo).port}"
    dogstatsd_addr = "127.0.0.1:${dogstatsd.address().port}"
    dogstatsd_tags = ["env:test"]
    otlp_endpoint = "http://${collector.address}"
    otlp_headers { Api-Key = "key" }
    prefix_filter = ["-consul.runtime.sys_bytes"]
  }`);
  await fetch(`http://${agent.address}/v1/kv/color`, { method: 'PUT', body: 'blue' });
  await agent.stop();
  return () => {
    for (const server of [statsd, dogstatsd, statsite]) server.close();
    return collector.close();
  };
});

const linesOf = (name: keyof typeof received): string[] => received[name].replace(/:[\d.]+\|/g, ':N|').split('\n');

describe("an agent sends Consul's names", () => {
  it.each(['statsd', 'statsite'] as const)('to %s', async (name) => {
    const lines = [`consul.${hostname()}.runtime.alloc_bytes:N|g`, 'consul.raft.apply:N|c', 'consul.api.http.PUT.v1_kv_:N|ms'];
    await expect.poll(() => linesOf(name)).toEqual(expect.arrayContaining(lines));
    expect(received[name]).not.toContain('sys_bytes');
  });

  it('to DogStatsD, with tags', async () => {
    const lines = [
      'consul.runtime.alloc_bytes:N|g|#env:test',
      'consul.raft.apply:N|c|#env:test',
      'consul.api.http:N|ms|#env:test,method:PUT,path:v1_kv_',
    ];
    await expect.poll(() => linesOf('dogstatsd')).toEqual(expect.arrayContaining(lines));
  });

  it('to a collector of OTLP', () => {
    expect(collector.requests[0]).toMatchObject({ method: 'POST', url: '/v1/metrics', headers: { 'api-key': 'key' } });
    const bodies = collector.requests.map(({ body }) => body).join('');
    const metrics = Array.from(bodies.matchAll(/"name":"([\w.]+)","description":"","(\w+)"/g), ([, name, type]) => `${name} ${type}`);
    expect(metrics).toEqual(
      expect.arrayContaining(['consul.runtime.alloc_bytes gauge', 'consul.raft.apply sum', 'consul.api.http histogram']),
    );
    expect(bodies).toContain('{"key":"service.instance.id","value":{"stringValue":"test.dc1"}}');
    expect(bodies).toContain('{"key":"path","value":{"stringValue":"v1_kv_"}}');
    expect(bodies).not.toContain('sys_bytes');
  });
});
