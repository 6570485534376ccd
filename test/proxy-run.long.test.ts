import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCollector } from '@lictor/proxy/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from './support/agent.ts';
import { freePorts, isRunning, LICTOR, until } from './support/process.ts';

const node = (script: string): string[] => ['--', process.execPath, '-e', script];
const STAY = 'setInterval(() => {}, 1000); console.log("started as " + process.pid);';

describe('proxy run', () => {
  let agent: TestAgent;
  const asJob = ['proxy', 'run', '-service=job'];

  /** Runs an HTTP server with its sidecar. */
  async function serve(service: string): Promise<void> {
    const [port, publicPort] = await freePorts(2);
    const flags = [`-service=${service}`, `-listen=127.0.0.1:${publicPort}`, `-service-addr=:${port}`, '-register'];
    const script = `http.createServer((_, r) => r.end("hello")).listen(${port}, "127.0.0.1", () => console.log("serving"))`;
    await agent.spawn(LICTOR, 'proxy', 'run', ...flags, ...node(script)).waitFor(/^serving/m);
    await until(async () => (await agent.json<unknown[]>(`/v1/health/connect/${service}?passing`)).length === 1, service);
  }

  beforeAll(async () => {
    agent = await (await TestAgent.create()).start('-dev');
    await serve('api');
  });
  afterAll(() => agent.stop());

  it('starts the program when its upstreams work, leaves it the standard output, and exits with its status', async () => {
    const [port] = await freePorts(1);
    const log = join(agent.folder, 'access.log');
    const script = `fetch("http://127.0.0.1:${port}").then((r) => r.text()).then((text) => { console.log(text); process.exit(7); })`;
    const result = await agent.lictor(...asJob, `-upstream=api:${port}`, `-access-log=${log}`, ...node(script));
    expect(result).toMatchObject({ code: 7, stdout: 'hello\n' });
    expect(JSON.parse(readFileSync(log, 'utf8'))).toMatchObject({ direction: 'upstream' });
  });

  it('passes input and signals on, and keeps the upstreams until the program has ended', async () => {
    const [port] = await freePorts(1);
    const script = `
      for (const name of ["SIGHUP", "SIGTERM"]) process.on(name, () => console.log("got", name));
      process.stdin.on("data", () => fetch("http://127.0.0.1:${port}").then((r) => process.exit(r.status)));
      ${STAY}`;
    const job = agent.spawn(LICTOR, ...asJob, `-upstream=api:${port}`, ...node(script));
    await job.waitFor(/started as/);
    for (const signal of ['SIGHUP', 'SIGTERM'] as const) {
      job.signal(signal);
      await job.waitFor(new RegExp(`got ${signal}`));
    }
    job.write('go\n');
    expect(await job.exited).toBe(200);
  });

  it('leaves no program behind that ignores its signals', async () => {
    const job = agent.spawn(LICTOR, ...asJob, ...node(`process.on("SIGTERM", () => {}); ${STAY}`));
    const [, pid] = await job.waitFor(/started as (\d+)/);
    const survivesSignal = (): boolean => {
      if (job.running) job.signal('SIGTERM');
      return isRunning(Number(pid));
    };
    // Signals within 200 ms count as one.
    await expect.poll(survivesSignal, { interval: 300 }).toBe(false);
  });

  it('does not start the program without a sidecar', async () => {
    const failed = await agent.lictor(...asJob, `-listen=${agent.address}`, `-service-addr=${agent.address}`, ...node(STAY));
    expect(failed).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('Failed running proxy') });
    const waiting = agent.spawn(LICTOR, 'proxy', 'run', '-proxy-id=unknown', ...node(STAY));
    await waiting.waitFor(/Log data/);
    expect(await waiting.stop()).toBe(1);
    expect(waiting.output).not.toContain('started as');
  });

  it('says when the program is missing', async () => {
    expect(await agent.lictor(...asJob)).toMatchObject({ code: 1, stderr: expect.stringContaining('A program is required') });
    expect(await agent.lictor(...asJob, '--', './absent')).toMatchObject({ code: 127, stderr: expect.stringContaining('not found') });
  });

  it('shows its status without secrets, and reports the signal that has ended the program', async () => {
    const [port, admin] = await freePorts(2);
    const job = agent.spawn(LICTOR, ...asJob, `-upstream=api:${port}`, `-admin-addr=:${admin}`, '-token=hidden', ...node(STAY));
    await job.waitFor(/started as/);
    const { code, stdout } = await agent.lictor('proxy', 'status', `-admin-addr=:${admin}`, '-format=json');
    expect(code).toBe(0);
    expect(stdout).not.toMatch(/PRIVATE|hidden/);
    expect(JSON.parse(stdout)).toMatchObject({
      Identity: { URI: expect.stringMatching(/\/svc\/job$/) },
      KeyExchangeGroups: expect.arrayContaining(['X25519MLKEM768']),
      SnapshotAgeMs: expect.any(Number),
      Upstreams: [{ Name: 'api', Targets: [{ Endpoints: 1, Ejected: 0 }] }],
    });
    expect(await job.stop('SIGTERM')).toBe(143);
  });

  it("carries the agent's checks and an exposed path to the program", async () => {
    const [Port, sidecarPort, ListenerPort, exposedPort] = await freePorts(4);
    const own = await (await TestAgent.create()).start(
      '-dev',
      `-hcl=ports { expose_min_port = ${exposedPort}, expose_max_port = ${exposedPort} }`,
    );
    onTestFinished(() => own.stop());
    const Expose = { Checks: true, Paths: [{ Path: '/metrics', ListenerPort, LocalPathPort: Port }] };
    const Check = { CheckID: 'alive', HTTP: `http://127.0.0.1:${Port}/health`, Interval: '1s' };
    const Connect = { SidecarService: { Address: '127.0.0.1', Port: sidecarPort, Proxy: { Expose } } };
    const body = JSON.stringify({ Name: 'probed', Port, Check, Connect });
    expect((await fetch(`http://${own.address}/v1/agent/service/register`, { method: 'PUT', body })).status).toBe(200);
    const script = `http.createServer((q, r) => r.end("at " + q.headers.host + q.url)).listen(${Port}, "127.0.0.1")`;
    const job = own.spawn(LICTOR, 'proxy', 'run', '-sidecar-for=probed', '-access-log=-', ...node(script));
    await job.waitFor(/"path":"\/health"[^\n]*"status":200/);
    await expect
      .poll(() => own.json('/v1/agent/checks'))
      .toMatchObject({ alive: { Status: 'passing', Output: expect.stringContaining(`at 127.0.0.1:${exposedPort}/health`) } });
    expect(await (await fetch(`http://127.0.0.1:${ListenerPort}/metrics`)).text()).toBe(`at 127.0.0.1:${ListenerPort}/metrics`);
    expect((await fetch(`http://127.0.0.1:${exposedPort}/metrics`)).status).toBe(404);
  });

  it('traces, counts and logs a request through two sidecars, as proxy-defaults says', async () => {
    const collector = await TestCollector.start();
    const AccessLogs = { Enabled: true, TextFormat: 'access %REQ(:PATH)% %RESPONSE_CODE% %TRACE_ID%' };
    for (const entry of [
      { Kind: 'service-defaults', Name: 'shop', Protocol: 'http' },
      { Kind: 'proxy-defaults', Name: 'global', Config: { otlp_endpoint: collector.url }, AccessLogs },
    ]) {
      await agent.json('/v1/config', { method: 'PUT', body: JSON.stringify(entry) });
    }
    await serve('shop');
    const [port, admin] = await freePorts(2);
    const job = agent.spawn(LICTOR, ...asJob, `-upstream=shop:${port}`, `-admin-addr=:${admin}`, ...node(STAY));
    await job.waitFor(/started as/);
    expect(await (await fetch(`http://127.0.0.1:${port}/cart`)).text()).toBe('hello');
    expect(await (await fetch(`http://127.0.0.1:${admin}/metrics`)).text()).toMatch(
      /consul_upstream_service="shop".*^envoy_cluster_upstream_rq\{\S*source_service="job"\S*destination_service="shop"\S*"200"\} 1$/ms,
    );
    const [, traceId] = await job.waitFor(/^access \/cart 200 (\w{32})/m);
    await expect.poll(() => collector.spans).toHaveLength(2);
    const client = collector.spans.find(({ name }) => name === 'GET shop');
    expect(collector.spans).toContainEqual(expect.objectContaining({ traceId, parentSpanId: client?.spanId }));
  });
});
