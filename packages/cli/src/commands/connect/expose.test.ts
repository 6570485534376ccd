import { createClient } from '@lictor/sdk';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';

async function start() {
  const agent = await startLiveAgent();
  const client = createClient({ address: agent.address });
  onTestFinished(async () => {
    await client.close();
    await agent.stop();
  });
  await client.config.set({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } });
  const expose = (...flags: string[]) =>
    run(['connect', 'expose', `-http-addr=${agent.address}`, '-ingress-gateway=edge', '-port=80', ...flags]);
  return { client, expose, read: async (kind: string, name: string) => (await client.config.get(kind, name)).value };
}

describe('connect expose', () => {
  it('creates the gateway and the intention, and adds further services of the same protocol', async () => {
    const { expose, read } = await start();
    expect((await expose('-service=default/web', '-protocol=http')).stdout).toContain('Successfully set up intention for "edge" -> "web"');
    await expose('-service=api', '-protocol=http');
    expect((await expose('-service=db')).stderr).toContain('conflicting protocol "http"');
    expect(await read('ingress-gateway', 'edge')).toMatchObject({
      Listeners: [{ Port: 80, Services: [{ Name: 'web' }, { Name: 'api' }] }],
    });
    expect(await read('service-intentions', 'api')).toMatchObject({ Sources: [{ Name: 'edge', Action: 'allow' }] });
  });

  it("keeps a service's other settings, and an intention with permissions", async () => {
    const { client, expose, read } = await start();
    const web = { Name: 'web', MaxConnections: 5 };
    const Sources = [{ Name: 'edge', Permissions: [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }] }];
    await client.config.set({ Kind: 'ingress-gateway', Name: 'edge', Listeners: [{ Port: 80, Protocol: 'http', Services: [web] }] });
    await client.config.set({ Kind: 'service-intentions', Name: 'web', Sources });
    await expose('-service=web', '-protocol=http', '-host=web.test');
    expect(await read('ingress-gateway', 'edge')).toMatchObject({ Listeners: [{ Services: [{ ...web, Hosts: ['web.test'] }] }] });
    expect(await read('service-intentions', 'web')).toMatchObject({ Sources });
  });
});
