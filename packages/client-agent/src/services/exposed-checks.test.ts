import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NO_TOKEN } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTestAgent, serviceOf } from '../local/testing/harness.ts';

const EXPOSE = { Expose: { Checks: true } };

/** The clock stands still, so no check runs. */
async function startAgent(dataDir: string | null = null) {
  const test = createTestAgent({ dataDir, exposePorts: { min: 100, max: 101 } });
  const { agent } = test;
  await agent.start();
  onTestFinished(() => agent.stop());
  return {
    ...test,
    register: (fields: Record<string, unknown>) => agent.services.register(serviceOf(fields), { token: NO_TOKEN, source: 'api' }),
    ports: async () => {
      await test.settle();
      const exposed = [...agent.checks.list().values()].filter(({ ExposedPort }) => ExposedPort > 0);
      return Object.fromEntries(exposed.map(({ ServiceID, ExposedPort }) => [ServiceID, ExposedPort]));
    },
  };
}

function service(Name: string, scheme = 'http'): Record<string, unknown> {
  return {
    Name,
    Port: 1,
    Check: { HTTP: `${scheme}://127.0.0.1:1`, Interval: '1h' },
    Connect: { SidecarService: { Proxy: EXPOSE, Check: { TTL: '1h' } } },
  };
}

describe('an exposed check', () => {
  it('waits for a free port, and keeps its own when it is registered again', async () => {
    const { agent, register, ports } = await startAgent();
    for (const name of ['a', 'b', 'c', 'a']) await register(service(name));
    expect(await ports()).toEqual({ a: 100, b: 101 });
    await agent.services.deregister('a-sidecar-proxy');
    expect(await ports()).toEqual({ b: 101, c: 100 });
  });

  it('keeps its port through a restart', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-exposed-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const first = await startAgent(folder);
    for (const name of ['a', 'b']) await first.register(service(name));
    await first.agent.services.deregister('a');
    expect(await first.ports()).toEqual({ b: 101 });
    await first.agent.stop();
    expect(await (await startAgent(folder)).ports()).toEqual({ b: 101 });
  });

  it("is never one with TLS, or one of another service than the sidecar's", async () => {
    const { register, ports } = await startAgent();
    await register(service('secure', 'https'));
    await register({ ...service('db'), Connect: {} });
    await register({
      Kind: 'connect-proxy',
      Name: 'p',
      Port: 2,
      Proxy: { DestinationServiceName: 'web', DestinationServiceID: 'db', ...EXPOSE },
    });
    expect(await ports()).toEqual({});
  });
});
