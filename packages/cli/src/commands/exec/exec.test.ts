import { existsSync } from 'node:fs';
import { FakeClock } from '@lictor/base/testing';
import { createClient } from '@lictor/sdk';
import { until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Io } from '../../framework/io.ts';
import { type LiveAgent, startLiveAgent } from '../../testing/live-agent.ts';
import { run, type RunOptions } from '../../testing/run.ts';
import { followJob } from './results.ts';

const TOKEN = '5ec2e75e-c2e7-45ec-a2e7-5ec2e75ec2e7';
const CALLER_RULES = [
  'agent "test" { policy = "read" }',
  'session "test" { policy = "write" }',
  'key_prefix "_rexec" { policy = "write" }',
  'event "_rexec" { policy = "write" }',
];
let agent: LiveAgent;

const lictor = (args: string | readonly string[], options: RunOptions = {}) =>
  run(args, { agent: agent.address, env: { CONSUL_HTTP_TOKEN: TOKEN }, ...options });

/** Interrupts the command when the node has finished, so that no test waits for the silence at its end. */
function exec(args: readonly string[], options: RunOptions = {}) {
  const interrupt = new AbortController();
  const onStdout = (text: string): void => void (text.includes('finished with') && interrupt.abort());
  return lictor(['exec', '-wait=10m', '-wait-repl=0s', ...args], { signal: interrupt.signal, onStdout, ...options });
}

async function tokenWith(name: string, rules: readonly string[]): Promise<string> {
  await lictor(['acl', 'policy', 'create', `-name=${name}`, `-rules=${rules.join('\n')}`]);
  return (JSON.parse((await lictor(`acl token create -policy-name=${name} -format=json`)).stdout) as { SecretID: string }).SecretID;
}

beforeAll(async () => {
  agent = await startLiveAgent(`-hcl=
    disable_remote_exec = false
    service { name = "web" tags = ["blue"] token = "${TOKEN}" }
    acl { enabled = true default_policy = "deny" tokens { initial_management = "${TOKEN}" agent = "${TOKEN}" } }`);
  await until(async () => (await lictor('catalog services')).stdout.includes('web'));
});
afterAll(() => agent.stop());

describe('exec', () => {
  it('prints both outputs in their order and the exit code, and leaves no key, session or event', async () => {
    const { stdout } = await exec(['-service=^web$', '-tag=blue', '-node=test', 'printf "a\\n"; printf b >&2; exit 3']);
    expect(stdout.replaceAll(/^ {4}test:\n/gm, '')).toBe('    test: a\n    test: b\n==> test: finished with exit code 3\n');
    expect((await lictor('kv get -keys _rexec')).stdout).toBe('');
    for (const path of ['session/list', 'event/list'])
      expect(await (await fetch(`http://${agent.address}/v1/${path}?token=${TOKEN}`)).json()).toEqual([]);
  });

  it('runs a script from standard input with its own interpreter, and removes it', async () => {
    const { stdout } = await exec(['-'], { stdin: `#!${process.execPath}\nprocess.stdout.write(process.argv[1])` });
    const [, path = ''] = /test: (\S+)\n==> test: finished with exit code 0/.exec(stdout) ?? [];
    expect([path, existsSync(path)]).toEqual([expect.stringContaining('rexec'), false]);
  });

  it.each([
    [['-shell=false', 'printf', '$HOME;'], /test: \$HOME;\n.*exit code 0/],
    [['-shell=false', '/no/such/program'], /The program was not started: .*ENOENT\n.*exit code 255/],
    [['-shell=false', '/bin/sh', '-c', 'kill -9 $$'], /exit code -1/],
    [
      ['-prefix=other/', '-verbose', 'true'],
      /^Created remote execution session: \S+\nUploaded .*\nFired .*\n==> test: acknowledged\n.*exit code 0/,
    ],
  ])('%j', async (args, output) => {
    expect((await exec(args)).stdout).toMatch(output);
  });

  it('needs each of four permissions', async () => {
    const failures = ['Error querying Consul agent', 'Failed to create session', 'Failed to create job file', 'Failed to fire event'];
    for (const [position, failure] of failures.entries()) {
      const token = await tokenWith(`without-${position}`, CALLER_RULES.toSpliced(position, 1));
      expect(await exec([`-token=${token}`, 'true'])).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(`^${failure}: .*403`) });
    }
    expect((await exec([`-token=${await tokenWith('all', CALLER_RULES)}`, 'true'])).stdout).toContain('exit code 0');
  });

  it('ends with a hint when the filters match no node', async () => {
    expect(await exec(['-wait=50ms', '-service=web', '-tag=green', 'true'])).toEqual({
      exitCode: 0,
      stdout: '0 / 0 node(s) completed / acknowledged\n',
      stderr: expect.stringContaining('disable_remote_exec = false'),
    });
  });

  it.each([
    [[], 'Must specify a command to execute'],
    [['-'], 'Must specify a command to execute'],
    [['-shell=false', '-'], 'Cannot configure -shell=false when reading from stdin'],
    [['-node=(', 'true'], 'Failed to compile node filter regexp'],
    [['-tag=a', 'true'], 'Cannot provide tag filter without service filter.'],
    [['-wait=0s', 'true'], '-wait must be positive'],
  ])('refuses %j', async (args, message) => {
    expect(await exec(args)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });
});

describe('the end of a job', () => {
  it.each<[Record<string, string>, number, string]>([
    [{ 'a/ack': '', 'a/exit': '0', 'a/out/00000': 'last' }, 0, '    a: last\n==> a: finished with exit code 0\n1 / 1'],
    [{ 'a/ack': '', 'a/exit': '1' }, 2, '==> a: finished with exit code 1\n1 / 1'],
    [{ 'a/ack': '', 'a/out/00000': '', 'a/out/00001': 'last' }, 2, '    a: last\n0 / 1'],
  ])('with the keys %j has the exit code %i', async (keys, exitCode, text) => {
    const clock = new FakeClock();
    const client = createClient({ address: agent.address, token: TOKEN, clock });
    onTestFinished(() => client.close());
    const folder = `ended/${text.length}/`;
    for (const [name, value] of Object.entries(keys)) await client.kv.put(folder + name, value);
    let output = '';
    const write = (chunk: unknown): void => void (output += String(chunk));
    const io = { stdout: { write }, stderr: { write }, signal: new AbortController().signal } as unknown as Io;
    const ended = followJob(client, folder, { waitMs: 1000, isVerbose: false }, io);
    await expect.poll(() => output).toBe(text.slice(0, -5));
    await clock.advance(2000);
    expect([await ended, output]).toEqual([exitCode, `${text} node(s) completed / acknowledged\n`]);
  });
});
