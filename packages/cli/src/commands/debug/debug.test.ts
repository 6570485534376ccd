import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@lictor/base/testing';
import { createClient } from '@lictor/sdk';
import { startServer, until } from '@lictor/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type LiveAgent, startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';
import { Bundle } from './bundle.ts';
import { runCapture } from './capture.ts';

const TOKEN = '5ec2e75e-c2e7-45ec-a2e7-5ec2e75ec2e7';
const GOSSIP_KEY = Buffer.alloc(32, 'gossip').toString('base64');
let agent: LiveAgent;
let cwd: string;

beforeAll(async () => {
  vi.stubEnv('DATABASE_PASSWORD', 'planted-in-environment');
  agent = await startLiveAgent(`-hcl=
    encrypt = "${GOSSIP_KEY}"
    acl { enabled = true default_policy = "deny" tokens { initial_management = "${TOKEN}" agent = "${TOKEN}" dns = "planted-token" } }
    node_meta { vault_token = "planted-by-name" database = "postgres://app:planted-in-url@db/app" note = "${TOKEN}" }
    telemetry { otlp_headers { authorization = "planted-in-header" } }
    watches = [{ type = "key" key = "color" token = "${TOKEN}" args = ["echo", "planted-in-script"] }]
    service { name = "web" port = 80 token = "${TOKEN}" connect { sidecar_service { check { ttl = "1h" } } } }
  `);
  await until(async () => (await put('kv/color', 'blue')).status === 200);
});
afterAll(() => agent.stop());
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lictor-debug-'));
  return () => rmSync(cwd, { recursive: true });
});

const put = (path: string, body: string) => fetch(`http://${agent.address}/v1/${path}?token=${TOKEN}`, { method: 'PUT', body });
const debug = (flags: string, signal = new AbortController().signal) =>
  run(`debug -output=out ${flags}`, { agent: agent.address, cwd, signal, env: { CONSUL_HTTP_TOKEN: TOKEN } });
const files = (pattern = '**/*.*'): string[] => globSync(pattern, { cwd: join(cwd, 'out') }).toSorted();
const read = (pattern: string): string => readFileSync(join(cwd, 'out', files(pattern)[0] ?? pattern), 'utf8');
const parsed = (pattern: string): unknown => JSON.parse(read(pattern));

describe('debug', () => {
  it('archives all targets without any secret, also when it is interrupted', async () => {
    const interrupt = new AbortController();
    const running = debug('-interval=5s', interrupt.signal);
    let writes = 0;
    await expect.poll(() => put('kv/color', `planted-${writes++}`).then(() => read('consul.log'))).toContain('watch handler output');
    const { SecretID } = (await (await put('acl/token', '{}')).json()) as { SecretID: string };
    await expect.poll(() => files('*/*.cpuprofile')).not.toEqual([]);
    interrupt.abort();
    expect(await running).toMatchObject({ exitCode: 0, stderr: '', stdout: expect.stringContaining('Saved debug archive: out.tar.gz') });
    expect(readdirSync(cwd)).toEqual(['out.tar.gz']);
    expect(statSync(join(cwd, 'out.tar.gz')).mode & 0o777).toBe(0o600);

    execFileSync('tar', ['-xzf', 'out.tar.gz'], { cwd });
    expect(files('*.*').join(' ')).toBe('agent.json consul.log host.json index.json members-lan.json members.json metrics.json');
    expect(parsed('index.json')).toMatchObject({ Version: 1, Interval: '5s', Duration: '5m0s', Interrupted: true, Failures: [] });
    expect(parsed('agent.json')).toMatchObject({ Meta: { database: 'postgres://<hidden>@db/app' } });
    expect(parsed('????-??-??T??-??-??Z/raft.json')).toMatchObject({ Servers: [{ Node: 'test', Leader: true }] });
    expect(parsed('*/autopilot.json')).toHaveProperty('Healthy');
    expect(parsed('*/proxies.json')).toMatchObject([{ Service: 'web' }]);
    expect(parsed('*/report.json')).toHaveProperty('javascriptHeap');
    expect(parsed('*/heap.heapprofile')).toHaveProperty('head.callFrame');
    expect(parsed('*/profile.cpuprofile')).toHaveProperty('nodes.0.callFrame');
    expect(read('metrics.json')).toContain('runtime.alloc_bytes');
    for (const secret of ['planted-', TOKEN, GOSSIP_KEY, SecretID, 'PRIVATE KEY']) {
      expect(
        files().filter((file) => read(file).includes(secret)),
        secret,
      ).toEqual([]);
    }
  });

  it('reports a refused target and saves the others', async () => {
    await put('acl/policy', JSON.stringify({ Name: 'operator', Rules: 'operator = "read"' }));
    const { SecretID } = (await (await put('acl/token', '{"Policies":[{"Name":"operator"}]}')).json()) as { SecretID: string };
    const refusal: unknown = expect.stringMatching(/agent: .*403.*agent:read/);
    expect(await debug(`-token=${SecretID} -capture=agent -capture=host -archive=false`)).toMatchObject({ exitCode: 0, stderr: refusal });
    expect(files()).toEqual(['host.json', 'index.json']);
    expect(parsed('index.json')).toMatchObject({ Interrupted: false, Failures: [refusal] });
    expect(await debug(`-token=${SecretID} -capture=agent -output=nothing`)).toMatchObject({ exitCode: 1, stderr: refusal });
  });

  it.each([
    ['-duration=9s', 'duration must be at least 10s'],
    ['-interval=4s', 'interval must be at least 5s'],
    ['-duration=10s -interval=11s', 'duration (10s) must be longer than interval (11s)'],
    ['-capture=all', 'target not found: all'],
    ['-since=-1h', 'since must not be negative'],
    ['-token=unknown', 'ACL not found'],
    ['-output=.', 'output directory already exists'],
    ['-output=older', 'archive already exists'],
  ])('refuses %s and writes nothing', async (flags, message) => {
    writeFileSync(join(cwd, 'older.tar.gz'), '');
    expect(await debug(flags)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
    expect(existsSync(join(cwd, 'out'))).toBe(false);
  });
});

describe('a capture', () => {
  it('follows the log through a restart of the agent, and ends after its duration', async () => {
    const server = await startServer((_request, response) => {
      if (server.requests.length === 1) response.end('before\nhalf a li');
      else response.write('after\n');
    });
    onTestFinished(() => server.close());
    const clock = new FakeClock();
    const onFailure = vi.fn();
    const onInterval = vi.fn();
    const running = runCapture({
      client: createClient({ address: server.address, clock }),
      bundle: await Bundle.create(join(cwd, 'out'), false),
      targets: ['logs'],
      durationMs: 12_000,
      intervalMs: 5_000,
      ownToken: '',
      signal: new AbortController().signal,
      onInterval,
      onFailure,
    });
    await expect.poll(() => onFailure.mock.calls).toEqual([['logs', 'the stream broke, so consul.log has a gap']]);
    await clock.advance(1_000);
    await expect.poll(() => read('consul.log')).toBe('before\nafter\n');
    for (const stepMs of [4_000, 5_000, 2_000]) await clock.advance(stepMs);
    await running;
    expect(onInterval.mock.calls).toEqual([[0], [1], [2]]);
  });
});
