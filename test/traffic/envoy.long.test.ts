import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { join } from '@lictor/sdk/connect';
import { envoyArguments, type EnvoySidecar, findEnvoy } from '@lictor/test-kit';
import { startCluster } from '@lictor/testing/cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, TestProcess } from '../support/process.ts';

const ENVOY = findEnvoy();
const hello = (_request: unknown, response: { end(text: string): unknown }): void => void response.end('hello');
const textAt = (port: number): Promise<string> => fetch(`http://127.0.0.1:${port}/`).then((response) => response.text());

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

describe.skipIf(ENVOY === undefined).each(['http', 'http2'])('real Envoy with a certificate of the mesh, over %s', (protocol) => {
  const isHttp2 = protocol === 'http2';

  async function start() {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const { client } = cluster.agent;
    await client.config.set({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol } });
    const mesh = await join('native', { client });
    onTestFinished(() => mesh.close({ drainMs: 0 }));
    const startEnvoy = async (direction: EnvoySidecar['direction'], targetPort: number): Promise<number> => {
      const [port = 0] = await freePorts(1);
      const leaf = (await client.agent.connectLeaf('envoy')).value;
      const rootPem = (await client.agent.connectRoots()).value.Roots[0]?.RootCert ?? '';
      const envoy = new TestProcess(ENVOY ?? '', envoyArguments({ direction, port, targetPort, isHttp2, leaf, rootPem }));
      onTestFinished(async () => void (await envoy.stop('SIGTERM')));
      return port;
    };
    return {
      agent: cluster.agent,
      client,
      mesh,
      startEnvoy,
      port: await listen(isHttp2 ? http2.createServer(hello) : http.createServer(hello)),
    };
  }

  it('is called by the built-in proxy and by a Node program', async () => {
    const { agent, client, mesh, startEnvoy, port } = await start();
    const Port = await startEnvoy('inbound', port);
    await client.agent.registerService({ Kind: 'connect-proxy', Name: 'envoy-proxy', Port, Proxy: { DestinationServiceName: 'envoy' } });
    const web = await agent.addService({ name: 'web', port, upstreams: ['envoy'] });
    await expect.poll(() => textAt(web.upstreamPort('envoy'))).toBe('hello');
    expect(await (await mesh.fetch('http://envoy.service.consul/')).text()).toBe('hello');
  });

  it('calls both of them, until an intention denies it', async () => {
    const { agent, client, mesh, startEnvoy, port } = await start();
    await agent.addService({ name: 'api', port });
    const targets = [
      (await client.agent.service('api-sidecar-proxy')).value.Port,
      await listen(isHttp2 ? mesh.createHttp2Server(hello) : mesh.createServer(hello)),
    ];
    const ports = await Promise.all(targets.map((target) => startEnvoy('upstream', target)));
    for (const each of ports) await expect.poll(() => textAt(each)).toBe('hello');
    await client.config.set({ Kind: 'service-intentions', Name: '*', Sources: [{ Name: 'envoy', Action: 'deny' }] });
    for (const each of ports) await expect.poll(() => textAt(each)).toContain('default/envoy => default/*');
  });
});
