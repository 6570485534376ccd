import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startServer } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, ROOT, type TestProcess, until } from '../support/process.ts';
import { AclOperator } from './support/acl.ts';
import { TestCluster } from './support/cluster.ts';
import type { ClusterServer } from './support/server.ts';
import { lookUp, startProxy } from './support/services.ts';
import { KEY_WRITES, SteadyLoad, type SteadyRequest } from './support/steady-load.ts';

/** Follows the steps of docs/acl.md with the configuration of that page, while an application uses keys, health, DNS and the mesh. */
const CONFIG = `-hcl=${/```hcl\n(.*?)```/s.exec(readFileSync(join(ROOT, 'docs/acl.md'), 'utf8'))?.[1]}`;
/** With the fastest timing, an overloaded machine costs the leader its lease, and a write that is under way then fails. */
const RAFT_TIMING = '-hcl=performance { raft_multiplier = 3 }';
const PATIENCE = { timeout: 120_000, interval: 500 };

let cluster: TestCluster;
let one: ClusterServer;
let other: ClusterServer;
let operator: AclOperator | undefined;
/** The application moves away from an agent or a proxy before it is restarted. */
let app: { agent: ClusterServer; token: string; upstreamPort: number };
let loads: readonly SteadyLoad<string>[] = [];

beforeAll(async () => {
  cluster = await TestCluster.create({
    clients: 2,
    args: ['-retry-interval=1s', RAFT_TIMING, '-hcl=autopilot { server_stabilization_time = "1s" }'],
  });
  const [first, second] = cluster.clients;
  if (first === undefined || second === undefined) throw new Error('two clients');
  [one, other] = [first, second];
  await cluster.start();
  await Promise.all([one.start(), other.start()]);
});
afterAll(async () => {
  await Promise.all(loads.map((load) => load.stop()));
  await cluster.stop();
});

describe('an open cluster', () => {
  it('reaches default deny through log-only mode without a failed request', { timeout: 900_000 }, async () => {
    const echo = await startServer((_request, response) => void response.setHeader('connection', 'close').end('hello'));
    onTestFinished(() => echo.close());
    const [oldPort = 0, newPort = 0] = await freePorts(2);
    const instances = [await echoInstance(one, echo.address), await echoInstance(other, echo.address)];
    for (const instance of instances) await instance.deploy('');
    await settled();
    const oldProxy = await startWebProxy('', oldPort);
    app = { agent: one, token: '', upstreamPort: oldPort };
    loads = startLoads();
    const agents = [...cluster.servers, other, one];

    await restart(agents, CONFIG, '-log-only');
    const admin = await AclOperator.bootstrap(one);
    operator = admin;
    const records = (): Promise<string> => admin.run(one, 'acl learn list');
    await expect.poll(records, PATIENCE).toContain('key "steady/');

    for (const agent of agents) await admin.setAgentTokens(agent);
    for (const instance of instances) {
      await instance.deploy(await admin.createToken(one, '-service-identity=echo'));
      await settled();
    }
    await admin.run(one, 'acl role create', '-name=web', '-service-identity=web');
    const token = await admin.createToken(one, '-role-name=web');
    await startWebProxy(token, newPort);
    await moveApp({ token, upstreamPort: newPort });
    await oldProxy.stop();

    await expect.poll(records, PATIENCE).toMatch(/-role-name=web\n(?: .*\n)* +key "steady\//);
    await admin.run(one, 'acl policy create', '-name=keys', '-rules=key_prefix "steady/" { policy = "write" }');
    await admin.run(one, 'acl role update', '-name=web', '-policy-name=keys');
    // Their caches still refresh what the application has read without a token.
    await restart([other, one], CONFIG, '-log-only');
    await admin.run(one, 'acl learn clear', 'anonymous');
    await moveApp({});
    expect(await records()).not.toContain('Missing rules');

    await restart(agents, CONFIG);
    await admin.run(one, 'intention create', 'web', 'echo');
    await admin.run(one, 'intention create', '-deny', '*', '*');
    await moveApp({});

    const results = await Promise.all(loads.map((load) => load.stop()));
    expect(results.flatMap(({ failures }) => failures)).toEqual([]);
    for (const agent of agents) expect((await agent.fetch('/v1/kv/steady/0')).status).toBe(403);
    process.stdout.write(`ACL rollout: ${JSON.stringify(results.map(({ counts }) => counts))} requests, none failed\n`);
  });
});

/** `deploy` registers the instance and restarts its sidecar, both with the token. */
async function echoInstance(agent: ClusterServer, address: string): Promise<{ deploy(token: string): Promise<void> }> {
  const [port] = await freePorts(1);
  const sidecar = { Port: port, Check: { TCP: `127.0.0.1:${port}`, Interval: '1s' } };
  const body = JSON.stringify({ Name: 'echo', Port: Number(address.split(':')[1]), Connect: { SidecarService: sidecar } });
  let proxy: TestProcess | undefined;
  return {
    deploy: async (token) => {
      const response = await agent.fetch('/v1/agent/service/register', { method: 'PUT', body, headers: { 'x-consul-token': token } });
      expect(response.status).toBe(200);
      await proxy?.stop('SIGTERM');
      proxy = await startProxy(agent, token, '-sidecar-for=echo');
    },
  };
}

/** Starts the application's proxy, and waits until it reaches echo. */
async function startWebProxy(token: string, port: number): Promise<TestProcess> {
  const proxy = await startProxy(one, token, '-service=web', `-upstream=echo:${port}`);
  await expect.poll(async () => (await fetch(`http://127.0.0.1:${port}`)).text(), PATIENCE).toBe('hello');
  return proxy;
}

function startLoads(): SteadyLoad<string>[] {
  const read = (target: string, expected: string): SteadyRequest => ({
    make: () => [target, {}],
    isGood: (status, text) => status === 200 && text.includes(expected),
  });
  // Agents hold calls during an election.
  const patient = (): RequestInit => ({ signal: AbortSignal.timeout(30_000) });
  return [
    new SteadyLoad(
      { fetch: (path, init) => app.agent.fetch(path, { ...init, ...patient(), headers: { 'x-consul-token': app.token } }) },
      { put: KEY_WRITES, health: read('/v1/health/service/echo', '"echo"'), cached: read('/v1/health/service/echo?cached', '"echo"') },
    ),
    new SteadyLoad({ fetch: async (name) => Response.json(await lookUp(app.agent, name)) }, { dns: read('echo', '127.0.0.1') }),
    new SteadyLoad({ fetch: (path) => fetch(`http://127.0.0.1:${app.upstreamPort}${path}`, patient()) }, { mesh: read('/', 'hello') }),
  ];
}

/** Changes the application's settings, and waits until each kind of request has used them several times. */
async function moveApp(change: Partial<typeof app>): Promise<void> {
  app = { ...app, ...change };
  const counts = (): number[] => loads.flatMap((load) => Object.values(load.counts));
  const before = counts();
  await until(async () => counts().every((count, kind) => count > (before[kind] ?? 0) + 20), 'further requests', {
    timeoutMs: PATIENCE.timeout,
  });
}

async function restart(agents: readonly ClusterServer[], ...flags: readonly string[]): Promise<void> {
  for (const agent of agents) {
    await moveApp({ agent: agent === one ? other : one });
    await agent.end('SIGTERM');
    await agent.start(...flags);
    await settled();
  }
}

/** Waits for three healthy voters and both instances of echo. */
async function settled(): Promise<void> {
  const init = { headers: { 'x-consul-token': operator?.token ?? '' } };
  await cluster.agreed();
  await expect.poll(() => one.json('/v1/operator/autopilot/health', init), PATIENCE).toMatchObject({ Healthy: true, FailureTolerance: 1 });
  await expect.poll(() => other.json('/v1/health/connect/echo?passing', init), PATIENCE).toHaveLength(2);
}
