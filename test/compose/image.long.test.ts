import { spawnSync } from 'node:child_process';
import { createDockerProbe, NEVER, probeContext } from '@lictor/client-agent/internal/testing';
import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { must, prepareImage } from './support/engine.ts';

const TIMEOUT_MS = 120_000;
const skipped = prepareImage() !== undefined;
const image = (): string => process.env['LICTOR_IMAGE'] ?? '';
const docker = (...args: readonly string[]): string => must('docker', args).trim();

describe.skipIf(skipped)('the image', () => {
  const started: string[] = [];
  const run = (flags: readonly string[], ...words: readonly string[]): string => {
    const id = docker('run', '-d', ...flags, image(), ...words);
    started.push(id);
    return id;
  };
  const leaderOf = (id: string): Promise<unknown> =>
    until(async () => spawnSync('docker', ['exec', id, 'node', '/opt/lictor/healthcheck.mjs']).status === 0, 'a leader', {
      timeoutMs: TIMEOUT_MS,
    });
  afterEach(() => {
    for (const id of started.splice(0)) spawnSync('docker', ['rm', '-f', '-v', id]);
  });

  it('runs commands with their input and exit codes', () => {
    const call = (...words: readonly string[]) =>
      spawnSync('docker', ['run', '--rm', '-i', image(), ...words], { input: 'hi', encoding: 'utf8' });
    expect(call('version').stdout).toMatch(/^Consul v\d/);
    expect(call('validate', '-config-format=hcl', '/nowhere').status).toBe(1);
    expect(call('kv', 'put', 'a', '-')).toMatchObject({ status: 1, stderr: expect.stringContaining('connection refused') });
  });

  it('supports docker checks', async () => {
    const id = run(['--no-healthcheck', '--entrypoint=sleep'], '600');
    const check = (...args: readonly string[]) =>
      createDockerProbe(probeContext({ docker_container_id: id, args, interval: '1s' }), process.env['DOCKER_HOST'] ?? '')(NEVER);
    expect(await check('sh', '-c', 'echo out; sleep 0.1; echo err >&2')).toEqual({ status: 'passing', output: 'out\nerr\n' });
    expect(await check('sh', '-c', 'exit 1')).toMatchObject({ status: 'warning' });
    expect(await check('no-such-program')).toMatchObject({ status: 'critical', output: expect.stringContaining('no-such-program') });
    // The runtime gives up on freezing a container whose threads do not get the processor soon enough.
    await until(async () => spawnSync('docker', ['pause', id]).status === 0, 'the container is paused', { timeoutMs: TIMEOUT_MS });
    expect(await check('true')).toEqual({ status: 'critical', output: `create exec failed since container ${id} is paused or stopped` });
    docker('rm', '-f', id);
    expect(await check('true')).toEqual({ status: 'critical', output: `create exec failed for unknown container ${id}` });
  });

  it('needs neither root nor capabilities, and writes only to its volume', async () => {
    const id = run(['--read-only', '--cap-drop=ALL', '--security-opt=no-new-privileges'], 'agent', '-server', '-bootstrap');
    await leaderOf(id);
    expect(docker('exec', id, 'id', '-u')).toBe('8500');
    expect(docker('exec', id, 'sh', '-c', 'ls /lictor/data')).toContain('node-id');
    await until(async () => docker('inspect', '-f', '{{.State.Health.Status}}', id) === 'healthy', 'it is healthy', {
      timeoutMs: TIMEOUT_MS,
    });
  });

  it.each(['LICTOR_LOCAL_CONFIG', 'CONSUL_LOCAL_CONFIG'])('reads configuration from %s', async (name) => {
    const id = run(['-e', `${name}={"node_name": "from-env", "datacenter": "dc7"}`], '-dev', '-node=from-flag');
    await leaderOf(id);
    expect(docker('exec', id, 'lictor', 'members')).toMatch(/^from-flag .* dc7 /m);
  });

  it('starts a development server without arguments, and an agent when there is configuration', async () => {
    const plain = run([]);
    const configured = run(['-e', 'CONSUL_LOCAL_CONFIG={"server": true, "bootstrap": true, "node_name": "kept"}']);
    await Promise.all([leaderOf(plain), leaderOf(configured)]);
    expect(docker('logs', plain)).toContain('Client Addr: [0.0.0.0]');
    expect(docker('exec', configured, 'sh', '-c', 'ls /lictor/data')).toContain('node-id');
  });

  it("supports the folders and variables of Consul's image", async () => {
    const volume = docker('volume', 'create');
    const fill = ['run', '--rm', '-v', `${volume}:/consul/config`, image(), 'sh', '-c'];
    docker(...fill, 'echo \'{"node_name": "from-consul-config"}\' >/consul/config/a.json');
    const flags = [
      '-v',
      `${volume}:/consul/config`,
      '-v',
      '/consul/data',
      '-e',
      'CONSUL_BIND_INTERFACE=eth0',
      '-e',
      'CONSUL_CLIENT_INTERFACE=lo',
    ];
    const id = run(flags, 'agent', '-server', '-bootstrap-expect=1');
    await leaderOf(id);
    const address = docker('inspect', '-f', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', id);
    expect(docker('exec', id, 'consul', 'members')).toMatch(new RegExp(`^from-consul-config +${address}:8301 +alive`, 'm'));
    expect(docker('logs', id)).toContain('Client Addr: [127.0.0.1]');
    expect(docker('exec', id, 'sh', '-c', 'ls /consul/data /lictor/data')).toMatch(
      /consul\/data:\n(?:.*\n)*node-id\n(?:.*\n)*\/lictor\/data:$/,
    );
    docker('rm', '-f', '-v', id);
    docker('volume', 'rm', volume);
  });

  it('runs its other programs unchanged', () => {
    expect(docker('run', '--rm', image(), 'sh', '-c', 'echo "$0 in $PWD"')).toBe('sh in /lictor');
    expect(docker('run', '--rm', image(), 'consul', 'version')).toMatch(/^Consul v\d/);
    expect(docker('run', '--rm', image(), 'watch', '-help')).toMatch(/^Usage: lictor watch/);
  });

  it("passes on signals, exits with the agent's code, and lets an agent leave", async () => {
    const plain = run([], 'agent', '-dev');
    const graceful = run([], 'agent', '-dev', '-hcl', 'leave_on_terminate = true');
    await Promise.all([leaderOf(plain), leaderOf(graceful)]);
    for (const signal of ['USR1', 'USR2', 'HUP']) docker('kill', '-s', signal, plain);
    await until(async () => docker('logs', plain).includes('hangup'), 'a reload');
    expect(spawnSync('docker', ['logs', plain], { encoding: 'utf8' }).stderr).not.toContain('Debugger');
    docker('stop', '-t', '20', plain, graceful);
    const codeOf = (id: string): string => docker('inspect', '-f', '{{.State.ExitCode}}', id);
    // The code would be 137 if Docker had killed the container after 20 s.
    expect([codeOf(plain), codeOf(graceful)]).toEqual(['1', '0']);
    expect(docker('logs', graceful)).toContain('Graceful exit completed');
  });

  it('reaps orphaned processes of script checks', async () => {
    const check = '{"check": {"name": "orphans", "args": ["/bin/sh", "-c", "sleep 0.1 & sleep 0.1 & true"], "interval": "1s"}}';
    const id = run(['-e', `LICTOR_LOCAL_CONFIG=${check}`], 'agent', '-dev', '-enable-local-script-checks');
    await leaderOf(id);
    await until(async () => docker('logs', id).includes('check=orphans status=passing'), 'the check has run');
    const stateOf = (): string[] => docker('exec', id, 'ps', '-o', 'ppid,stat,args').split('\n').slice(1);
    expect(await until(async () => stateOf().every((line) => !/^\s*\d+\s+Z/.test(line)), 'no process waits to be reaped')).toBe(true);
  });
});
