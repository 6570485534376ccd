import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@lictor/base/system';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../../testing/run.ts';

const cannot = !isBuiltin('node:ffi') || spawnSync('socat', ['-V']).error !== undefined;

describe.skipIf(cannot)('the service manager', () => {
  let folder: string;
  let listener: ChildProcess | undefined;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'lictor-notify-'))));
  afterEach(() => {
    listener?.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  it('is told when an agent waits for another one, reloads and stops', async () => {
    const name = join(folder, 'notify');
    let heard = '';
    listener = spawn('socat', ['-u', `UNIX-RECV:${name}`, 'STDOUT'], { stdio: ['ignore', 'pipe', 'inherit'] });
    listener.stdout?.on('data', (chunk) => (heard += String(chunk)));
    await expect.poll(() => existsSync(name)).toBe(true);
    const [clientGossip, serverGossip, serverRpc] = [await freePort(), await freePort(), await freePort()];
    const quiet = ['-bind=127.0.0.1', '-http-port=-1', '-dns-port=-1', '-grpc-port=-1', '-hcl', 'ports { grpc_tls = -1 serf_wan = -1 }'];
    const client = startAgent(
      [...quiet, '-node=client', `-data-dir=${folder}/client`, `-serf-lan-port=${clientGossip}`, `-retry-join=127.0.0.1:${serverGossip}`],
      { NOTIFY_SOCKET: name },
    );
    await expect.poll(() => client.output()).toContain('Join cluster failed, will retry');
    expect(heard).toBe('');
    const server = startAgent([
      ...quiet,
      '-node=server',
      '-server',
      '-bootstrap',
      `-data-dir=${folder}/server`,
      `-serf-lan-port=${serverGossip}`,
      `-server-port=${serverRpc}`,
    ]);
    await expect.poll(() => heard).toBe('READY=1');
    client.signal('SIGHUP');
    await expect.poll(() => heard).toMatch(/^READY=1RELOADING=1\nMONOTONIC_USEC=\d+READY=1$/);
    client.signal('SIGTERM');
    await client.ended;
    await expect.poll(() => heard).toMatch(/READY=1STOPPING=1$/);
    server.signal('SIGTERM');
    await server.ended;
  });
});

/** Runs an agent in this process, with signals as the process would get them. */
function startAgent(flags: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const listeners = new Set<(signal: NodeJS.Signals) => void>();
  let output = '';
  const ended = run(['agent', ...flags], {
    env,
    onStdout: (text) => (output = text),
    onSignal: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  });
  return { ended, output: () => output, signal: (signal: NodeJS.Signals) => listeners.forEach((listener) => listener(signal)) };
}
