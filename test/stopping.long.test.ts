import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from './support/agent.ts';
import { until, freePorts, isRunning, LICTOR, missingPrograms, ROOT, TerminalProcess, TestProcess } from './support/process.ts';

/** Programs in terminals and pipes must end when they are stopped, without remaining processes. */
const skipped = missingPrograms('python3', 'ps', 'pgrep').length > 0;

describe.skipIf(skipped)('stopping', () => {
  let agent: TestAgent;
  let folder: string;
  const started: TestProcess[] = [];
  const leftovers: number[] = [];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-stopping-'));
    agent = await (await TestAgent.create()).start('-dev', '-node=stopping');
    await agent.json('/v1/agent/service/register', {
      method: 'PUT',
      body: JSON.stringify({ Name: 'web', Port: 1, Connect: { SidecarService: {} } }),
    });
  });
  afterEach(async () => {
    await Promise.all(started.splice(0).map((process) => process.stop('SIGKILL')));
    for (const pid of leftovers.splice(0)) if (isRunning(pid)) process.kill(pid, 'SIGKILL');
  });
  afterAll(async () => {
    await agent.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const keep = <T extends TestProcess>(process: T): T => {
    started.push(process);
    return process;
  };
  const inTerminal = (command: string, ...args: readonly string[]): TerminalProcess =>
    keep(new TerminalProcess(command, args, { env: agent.environment, cwd: folder }));
  const inShell = (script: string): TerminalProcess => inTerminal('sh', '-c', `lictor() { ${LICTOR} "$@"; }; ${script}`);
  const toBeGone = (what: string, pid: number) => expect.poll(() => isRunning(pid), { message: `${what} runs` }).toBe(false);
  const devAgent = async (): Promise<{ readonly flags: string; readonly address: string }> => {
    const [http, server, lan] = await freePorts(3);
    const ports = `-http-port=${http} -server-port=${server} -serf-lan-port=${lan} -dns-port=-1 -grpc-port=-1 -serf-wan-port=-1`;
    return { flags: `-dev -log-level=trace ${ports} -hcl 'ports { grpc_tls = -1 }'`, address: `http://127.0.0.1:${http}` };
  };
  const answers = async (address: string): Promise<boolean> => (await fetch(`${address}/v1/agent/self`)).ok;

  /** Sends requests during an action, so that the agent writes log lines. */
  const whileRequesting = async <T>(action: () => Promise<T>): Promise<T> => {
    const requests = setInterval(() => void answers(`http://${agent.address}`), 50);
    return action().finally(() => clearInterval(requests));
  };

  describe('an agent', () => {
    it('ends by Ctrl-C in a pipe whose reader has ended first', async () => {
      const { flags } = await devAgent();
      const shell = inShell(`lictor agent ${flags} | tee agent.log`);
      await shell.waitFor(/agent running!/);
      shell.write('\x03');
      await shell.exited;
      const group = String(await shell.commandPid());
      await expect.poll(() => spawnSync('pgrep', ['-g', group], { encoding: 'utf8' }).stdout).toBe('');
    });

    it("survives a closed terminal, as Consul's agent does, and ends by SIGTERM", async () => {
      const { flags, address } = await devAgent();
      const terminal = inShell(`exec ${LICTOR} agent ${flags}`);
      const pid = await terminal.commandPid();
      leftovers.push(pid);
      await terminal.waitFor(/agent running!/);
      terminal.endInput();
      for (let request = 0; request < 20; request++) expect(await answers(address)).toBe(true);
      process.kill(pid, 'SIGTERM');
      await toBeGone('the agent', pid);
    });

    it('serves while its terminal is stopped by Ctrl-S, and ends by SIGTERM', async () => {
      const { flags, address } = await devAgent();
      const terminal = inShell(`exec ${LICTOR} agent ${flags}`);
      const pid = await terminal.commandPid();
      await terminal.waitFor(/agent running!/);
      terminal.write('\x13');
      for (let request = 0; request < 100; request++) expect(await answers(address)).toBe(true);
      process.kill(pid, 'SIGTERM');
      await toBeGone('the agent', pid);
    });

    it('ends by Ctrl-\\', async () => {
      const { flags } = await devAgent();
      const terminal = inShell(`exec ${LICTOR} agent ${flags}`);
      await terminal.waitFor(/agent running!/);
      terminal.write('\x1c');
      await terminal.exited;
      expect(terminal.running).toBe(false);
    });

    it('ends by SIGINT while it starts', async () => {
      const { flags } = await devAgent();
      const terminal = inShell(`exec ${LICTOR} agent ${flags}`);
      await terminal.waitFor(/Starting Consul agent/);
      terminal.write('\x03');
      expect(await terminal.exited).toBe(1);
    });
  });

  describe('a sidecar', () => {
    it.each([
      ['SIGHUP', (_terminal: TerminalProcess, pid: number) => void process.kill(pid, 'SIGHUP')],
      ['a closed terminal', (terminal: TerminalProcess) => terminal.endInput()],
      ['Ctrl-C', (terminal: TerminalProcess) => terminal.write('\x03')],
    ])('ends by %s', async (_how, end) => {
      const terminal = inTerminal(LICTOR, 'connect', 'proxy', '-sidecar-for', 'web');
      await terminal.waitFor(/ready to serve/);
      end(terminal, await terminal.commandPid());
      expect(await terminal.exited).toBe(0);
    });

    it.runIf(process.platform === 'linux')('survives a closed terminal under nohup, and ends by SIGTERM', async () => {
      const terminal = inShell(`nohup ${LICTOR} connect proxy -sidecar-for web >proxy.log & echo "proxy $!"; wait`);
      const pid = Number((await terminal.waitFor(/proxy (\d+)/))[1]);
      leftovers.push(pid);
      const file = join(folder, 'proxy.log');
      const log = (): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
      await until(async () => log().includes('ready to serve'), 'the proxy serves');
      terminal.endInput();
      await terminal.exited;
      process.kill(pid, 'SIGHUP');
      process.kill(pid, 'SIGTERM');
      await toBeGone('the proxy', pid);
      expect(log()).toContain('proxy shutdown');
    });
  });

  describe('a command that follows the agent', () => {
    it.each([
      ['monitor', 'monitor -log-level=trace', /\[TRACE\]|\[DEBUG\]/],
      ['watch', "watch -type=nodes 'echo changed; cat >/dev/null'", /changed/],
    ])('(%s) ends by a closed terminal', async (_name, command, shown) => {
      const terminal = inShell(`exec ${LICTOR} ${command}`);
      const pid = await terminal.commandPid();
      leftovers.push(pid);
      await whileRequesting(() => terminal.waitFor(shown));
      terminal.endInput();
      await toBeGone(command, pid);
    });

    it('(monitor) ends by Ctrl-C while its reader does not read', async () => {
      const shell = inShell(`${LICTOR} monitor -log-level=trace | { read -r line; echo "read $line"; exec sleep 1000; }`);
      await whileRequesting(() => shell.waitFor(/read .*\[/));
      const flood = Array.from({ length: 600 }, () => answers(`http://${agent.address}`));
      await Promise.all(flood);
      shell.write('\x03');
      await shell.exited;
      expect(shell.running).toBe(false);
    });

    it('(monitor) ends when its reader ends', async () => {
      const shell = inShell('lictor monitor -log-level=trace | head -n 1');
      expect(await whileRequesting(() => shell.exited)).toBe(0);
    });
  });

  it('a closed terminal ends a lock with its program and releases the lock', async () => {
    const terminal = inShell(`exec ${LICTOR} lock stopping 'echo "held by $$"; exec sleep 1000'`);
    const pid = await terminal.commandPid();
    const program = Number((await terminal.waitFor(/held by (\d+)/))[1]);
    leftovers.push(pid, program);
    terminal.endInput();
    await toBeGone('the program', program);
    await toBeGone('lock', pid);
    expect((await agent.lictor('lock', '-timeout=60s', 'stopping', 'echo free')).stdout).toBe('free\n');
  });

  describe('the demo with all of its processes', () => {
    const demo = async (): Promise<{ terminal: TerminalProcess; pid: number; children: () => number[] }> => {
      const options = { cwd: folder, env: { LICTOR_DEMO_PORTS: 'any' } };
      const terminal = keep(new TerminalProcess(process.execPath, [join(ROOT, 'scripts/demo.mjs')], options));
      const pid = await terminal.commandPid();
      await terminal.waitFor(/It stays up until/);
      const { stdout } = spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' });
      const pids = stdout.trim().split('\n').map(Number);
      expect(pids.length).toBeGreaterThan(3);
      leftovers.push(...pids);
      return { terminal, pid, children: () => pids.filter(isRunning) };
    };

    it.each([
      ['a closed terminal', (terminal: TerminalProcess) => terminal.endInput()],
      ['kill -9', (_terminal: TerminalProcess, pid: number) => void process.kill(pid, 'SIGKILL')],
    ])('ends by %s', async (_how, end) => {
      const { terminal, pid, children } = await demo();
      end(terminal, pid);
      await until(async () => children().length === 0, 'no process is left');
    });
  });

  it('killing npm ends the program that `npm start` runs', async () => {
    const runtime = JSON.stringify(join(ROOT, 'scripts/lib/runtime.mjs'));
    const program = 'console.log(`program ${process.pid}`); setInterval(() => undefined, 1000)';
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'x', scripts: { start: `${process.execPath} start.mjs` } }));
    writeFileSync(
      join(folder, 'start.mjs'),
      `import { handOver } from ${runtime}; handOver(process.execPath, ['-e', ${JSON.stringify(program)}]);`,
    );
    const npm = inTerminal('npm', 'start');
    const pid = Number((await npm.waitFor(/program (\d+)/))[1]);
    leftovers.push(pid);
    process.kill(await npm.commandPid(), 'SIGKILL');
    await toBeGone('the program', pid);
  });
});
