import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createTestConfig, loadTexts } from '@lictor/config/internal/testing';
import { InputError, NO_TOKEN } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { createTestAgent, serviceOf, type TestAgent } from '../local/testing/harness.ts';

const API = { token: NO_TOKEN, source: 'api' } as const;
const agents: TestAgent[] = [];
afterEach(async () => {
  for (const { agent } of agents.splice(0)) await agent.stop();
});

const WEB = serviceOf({ name: 'web', port: 1, check: { ttl: '1h' }, connect: { sidecar_service: {} } });
const DB = serviceOf({ name: 'db', port: 2 });

async function start(services = [WEB, DB]): Promise<TestAgent> {
  const test = createTestAgent({ services });
  agents.push(test);
  await test.agent.start();
  await test.settle();
  return test;
}

async function reload(test: TestAgent, config: Parameters<typeof createTestConfig>[0]): Promise<void> {
  test.nextConfig = createTestConfig(config);
  await test.agent.lifecycle.reload();
  await test.settle();
}

describe('reloading', () => {
  it('registers new definitions, drops removed ones, and keeps registrations of the API', async () => {
    const test = await start();
    await test.agent.services.register(serviceOf({ name: 'api-made', port: 3, connect: { sidecar_service: {} } }), API);
    await reload(test, { services: [WEB, serviceOf({ name: 'cache', port: 4 })] });
    const ids = ['api-made', 'api-made-sidecar-proxy', 'cache', 'web', 'web-sidecar-proxy'];
    expect([...test.agent.services.list().keys()].sort()).toEqual(ids);
    expect([...test.catalog.services.keys()].sort()).toEqual(ids);
  });

  it('keeps the status, ports and timers of unchanged definitions', async () => {
    const test = await start();
    test.agent.checks.updateTtl('service:web', 'passing', 'fine');
    const before = test.agent.services.get('web');
    await reload(test, { services: [WEB] });
    expect(test.agent.services.get('web')).toBe(before);
    expect(test.agent.checks.get('service:web')).toMatchObject({ Status: 'passing', Output: 'fine' });
  });

  it('never reports a passing HTTP check as critical when its service changes (hashicorp/consul#7318)', async () => {
    const app = createServer((_request, response) => response.end());
    await once(app.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => app.close().closeAllConnections());
    const check = { http: `http://127.0.0.1:${(app.address() as AddressInfo).port}/`, interval: '2s' };
    const test = await start([serviceOf({ name: 'web', tags: ['old'], check })]);
    await test.clock.advance(2000);
    await expect.poll(() => test.settle().then(() => test.catalog.checks.get('service:web')?.Status)).toBe('passing');
    const earlierCalls = test.server.calls.length;
    await reload(test, { services: [serviceOf({ name: 'web', tags: ['new'], check })] });
    expect([test.catalog.services.get('web')?.Tags, test.catalog.checks.get('service:web')?.Status]).toEqual([['new'], 'passing']);
    expect(JSON.stringify(test.server.calls.slice(earlierCalls))).not.toMatch(/"critical"|Catalog\.Deregister/);
  });

  it('registers changed definitions again with the same sidecar port', async () => {
    const test = await start();
    await reload(test, {
      services: [
        { ...DB, Connect: { Native: false, SidecarService: serviceOf({}) } },
        { ...WEB, Port: 8 },
      ],
    });
    expect(test.agent.services.get('web')?.Port).toBe(8);
    expect(test.agent.services.get('web-sidecar-proxy')?.Port).toBe(21000);
    expect(test.agent.services.get('db-sidecar-proxy')?.Port).toBe(21001);
  });

  it('changes nothing when a file is invalid, and names the place', async () => {
    const test = await start();
    test.nextConfig = new InputError('bad', { file: '/x.hcl', line: 3, key: 'service.prot' });
    await expect(test.agent.lifecycle.reload()).rejects.toThrow('Failed to reload config: /x.hcl:3: service.prot: bad');
    test.nextConfig = createTestConfig({
      services: [serviceOf({ name: 'new' }), serviceOf({ name: 'bad', check: { args: ['x'], interval: '1s' } })],
    });
    await expect(test.agent.lifecycle.reload()).rejects.toThrow('service "bad": Scripts are disabled');
    expect([...test.agent.services.list().keys()].sort()).toEqual(['db', 'web', 'web-sidecar-proxy']);
  });

  it('applies reloadable settings and warns about others', async () => {
    const test = await start();
    const hcl = 'node_meta { a = "b" } log_level = "error" retry_join = ["x"] performance { grpc_keepalive_interval = "1s" }';
    await reload(test, loadTexts({ '/a.hcl': hcl }));
    expect(test.agent.config()).toMatchObject({ nodeName: 'test', nodeMeta: { a: 'b' }, log: { level: 'error' } });
    expect(test.catalog.node?.Meta).toMatchObject({ a: 'b' });
    const options = 'performance.grpc_keepalive_interval, retry_join';
    expect(test.logger.lines).toContainEqual(expect.objectContaining({ level: 'warn', fields: { options } }));
    expect(test.agent.lifecycle.ignoredKeys()).toEqual(['performance.grpc_keepalive_interval', 'retry_join']);
    await reload(test, {});
    expect(test.agent.lifecycle.ignoredKeys()).toEqual([]);
  });

  it('takes over the settings of DNS, calls, snapshots and metrics, as Consul does', async () => {
    const test = await start();
    const base = createTestConfig();
    const next = {
      dns: { ...base.dns, recursors: ['192.0.2.1:53'], serviceTtlMs: { web: 5000 } },
      enableDebug: !base.enableDebug,
      limits: { ...base.limits, rpcRate: 100, rpcMaxBurst: 7 },
      serverSettings: { ...base.serverSettings, snapshotThreshold: 5, snapshotIntervalMs: 6, trailingLogs: 7 },
      telemetry: { ...base.telemetry, prefixFilter: ['-consul.rpc'], filterDefault: false },
    };
    await reload(test, { services: [WEB, DB], ...next });
    expect(test.agent.config()).toMatchObject(next);
    expect(test.logger.lines.filter(({ level }) => level === 'warn')).toEqual([]);
  });

  it('runs one reload after the other', async () => {
    const test = await start();
    test.nextConfig = createTestConfig({ services: [WEB] });
    const first = test.agent.lifecycle.reload();
    const second = test.agent.lifecycle.reload();
    test.nextConfig = createTestConfig({ services: [DB] });
    await Promise.all([first, second]);
    expect([...test.agent.services.list().keys()]).toEqual(['db']);
  });
});

describe('stopping', () => {
  it('leaves no timer behind', async () => {
    const test = await start();
    await test.agent.services.effective('web-sidecar-proxy', NO_TOKEN);
    await test.agent.stop();
    await test.settle();
    expect(test.clock.pendingTimers).toBe(0);
  });
});
