import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finished, freePortRange, freePorts, LICTOR, type PortRange, run, sidecarPortsFlag, TestProcess, until } from './process.ts';

const PORT_FLAGS = ['http', 'dns', 'grpc', 'server', 'serf-lan', 'serf-wan'] as const;

/** A `lictor agent` process on free ports, with a temporary folder. Programs that were started through it are stopped with it. */
export class TestAgent {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-test-'));
  readonly address: string;
  readonly ports: Readonly<Record<(typeof PORT_FLAGS)[number], number>>;
  process!: TestProcess;
  /** Variables that only the agent's process gets. */
  ownEnvironment: NodeJS.ProcessEnv = {};
  readonly #started: TestProcess[] = [];
  readonly sidecarPorts: PortRange;

  private constructor(ports: readonly number[], sidecarPorts: PortRange) {
    this.sidecarPorts = sidecarPorts;
    this.ports = Object.fromEntries(PORT_FLAGS.map((name, position) => [name, ports[position] ?? 0])) as TestAgent['ports'];
    this.address = `127.0.0.1:${this.ports.http}`;
  }

  static async create(): Promise<TestAgent> {
    return new TestAgent(await freePorts(PORT_FLAGS.length), await freePortRange());
  }

  get environment(): NodeJS.ProcessEnv {
    return { CONSUL_HTTP_ADDR: this.address };
  }

  /** Starts `lictor agent ARGS` on this agent's ports. Resolves when it has a leader. */
  async start(...args: readonly string[]): Promise<this> {
    const portFlags = PORT_FLAGS.map((name) => `-${name}-port=${this.ports[name]}`);
    this.process = new TestProcess(LICTOR, ['agent', '-grpc-tls-port=-1', ...args, sidecarPortsFlag(this.sidecarPorts), ...portFlags], {
      cwd: this.folder,
      env: this.ownEnvironment,
    });
    await this.process.waitFor(/Consul agent running!|agent running!/);
    await this.leader();
    return this;
  }

  async leader(): Promise<void> {
    const hasLeader = async (): Promise<boolean> => (await this.json<string>('/v1/status/leader')) !== '';
    await until(hasLeader, () => `the agent has a leader:\n${this.process.output}`, { retryErrors: true });
  }

  /** Runs a CLI command to its end. */
  lictor(...args: readonly string[]): Promise<Finished> {
    return run(LICTOR, args, { env: this.environment });
  }

  /** Starts a long-running command, such as a proxy, or another program. It is stopped with the agent. */
  spawn(command: string, ...args: readonly string[]): TestProcess {
    const started = new TestProcess(command === 'lictor' ? LICTOR : command, args, { env: this.environment, cwd: this.folder });
    this.#started.push(started);
    return started;
  }

  async json<T>(path: string, init?: RequestInit): Promise<T> {
    const response = await fetch(`http://${this.address}${path}`, init);
    const text = await response.text();
    if (!response.ok) throw new Error(`${init?.method ?? 'GET'} ${path}: ${response.status} ${text}`);
    return JSON.parse(text === '' ? 'null' : text) as T;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#started.map((started) => started.stop('SIGTERM')));
    await this.process.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
