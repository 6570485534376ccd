import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../testing/fake-agent.ts';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';

const TOKEN = '5ec2e75e-c2e7-45ec-a2e7-5ec2e75ec2e7';
let cwd: string;

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lictor-past-'));
  return () => rmSync(cwd, { recursive: true });
});

const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

/** Runs `debug -since=2h` until `isDone`. Only the test's own folder is searched for programs. */
async function debugSince(agent: string, isDone: (log: string) => boolean) {
  const interrupt = new AbortController();
  const path = join(cwd, 'out/past.log');
  const log = (): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const env = { PATH: cwd, CONSUL_HTTP_TOKEN: TOKEN };
  const running = run('debug -since=2h -capture=logs -archive=false -output=out', { agent, cwd, env, signal: interrupt.signal });
  await expect.poll(() => isDone(log())).toBe(true);
  interrupt.abort();
  return { ...(await running), log: log() };
}

describe('debug -since', () => {
  it("adds the recent lines of the agent's log files, without secrets", async () => {
    const [old, text, json] = [hoursAgo(3), hoursAgo(1.5), hoursAgo(1)];
    writeFileSync(join(cwd, 'agent-1700000000000000000.log'), `${old} [INFO]  too old\n${text} [WARN]  with ${TOKEN}\nno log line\n`);
    writeFileSync(join(cwd, 'agent.log'), `{"@message":"a\u2028b","@timestamp":"${json}"}\n`);
    writeFileSync(join(cwd, 'other.log'), `${text} [INFO]  of another program\n`);
    const agent = await startLiveAgent(`-log-file=${join(cwd, 'agent.log')}`);
    onTestFinished(async () => void (await agent.stop()));
    const { exitCode, stdout, log } = await debugSince(agent.address, (lines) => lines.includes(json));
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("Duration: '10s'")]);
    expect(log.split('\n').slice(0, 2)).toEqual([`${text} [WARN]  with <hidden>`, `{"@message":"a\u2028b","@timestamp":"${json}"}`]);
  });

  it('asks the journal when the agent has no log file', async () => {
    const agent = await startFakeAgent({ 'GET /v1/agent/self': { body: { Config: {}, DebugConfig: {} } } });
    onTestFinished(() => agent.close());
    writeFileSync(join(cwd, 'journalctl'), '#!/bin/sh\necho "$@"\n', { mode: 0o700 });
    const { log } = await debugSince(agent.address, (lines) => lines.endsWith('\n'));
    expect(log).toMatch(/^--unit=lictor --unit=consul --since=@\d{10} /);
  });
});
