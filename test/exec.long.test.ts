import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from './support/agent.ts';
import { ConsulAgent, findConsul } from './support/consul.ts';
import { LICTOR, run, until } from './support/process.ts';

const consul = findConsul() ?? '';
/** `exec` ends after this silence. It is long, so that a slow machine answers in time, and all commands run at once. */
const WAIT = '-wait=12s';
const ENABLED = '-hcl=disable_remote_exec = false';

describe.skipIf(consul === '')('exec between Lictor and Consul 1.8.7', () => {
  let agents: TestAgent[];
  let server: TestAgent;

  beforeAll(async () => {
    const [first, web, unwilling] = await Promise.all([TestAgent.create(), TestAgent.create(), TestAgent.create()]);
    [server, agents] = [first, [first, web, unwilling]];
    await server.start('-dev', '-node=server', ENABLED);
    const client = ['-data-dir=data', '-bind=127.0.0.1', `-retry-join=127.0.0.1:${server.ports['serf-lan']}`];
    await Promise.all([
      web.start(...client, '-node=web', ENABLED, '-hcl=service { name = "shop" }'),
      unwilling.start(...client, '-node=unwilling'),
    ]);
    await until(async () => (await server.json<unknown[]>('/v1/health/state/passing')).length === 3, 'all nodes are in the catalog');
  });
  afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

  it.concurrent.for(['Consul', 'Lictor'])("%s's command reaches the agents that allow it", async (name) => {
    const exec = (args: readonly string[], input = '') =>
      run(name === 'Consul' ? consul : LICTOR, ['exec', WAIT, ...args], { env: server.environment, input });
    const [all, script, long] = await Promise.all([
      exec(['printf', 'hello']),
      exec(['-service=shop', '-'], '#!/bin/sh\nprintf script; exit 4\n'),
      exec(['-node=^server$', '-shell=false', 'seq', '3000']),
    ]);
    expect([all.code, ...all.stdout.trimEnd().split('\n').toSorted()]).toEqual([
      0,
      '    server: hello',
      '    web: hello',
      '2 / 2 node(s) completed / acknowledged',
      '==> server: finished with exit code 0',
      '==> web: finished with exit code 0',
    ]);
    expect(script).toMatchObject({ code: 2, stdout: expect.stringContaining('    web: script\n') });
    expect(script.stdout).toContain('==> web: finished with exit code 4\n');
    const digits = Array.from(long.stdout.matchAll(/^ {4}server: (\d+)$/gm), ([, piece]) => piece).join('');
    expect(digits).toBe(Array.from({ length: 3000 }, (_, position) => position + 1).join(''));
  });

  it.concurrent("Lictor's command reaches Consul's agent", async () => {
    const agent = await ConsulAgent.start(consul, ENABLED);
    try {
      const { code, stdout } = await run(LICTOR, ['exec', WAIT, '-'], { env: agent.environment, input: '#!/bin/sh\nprintf hello' });
      expect([code, stdout]).toEqual([0, '    real: hello\n==> real: finished with exit code 0\n1 / 1 node(s) completed / acknowledged\n']);
    } finally {
      await agent.stop();
    }
  });
});
