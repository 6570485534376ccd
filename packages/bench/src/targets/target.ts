import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { freePorts } from '@lictor/protocol/testing';
import { Program } from '@lictor/test-kit';
import { agentFlags, PORTS } from './agent-flags.ts';
import { processorTimeMs } from './processor-time.ts';

const ROOT = resolve(import.meta.dirname, '../../../..');

/** A program that is measured: Lictor or Consul. */
export interface Target {
  readonly name: 'lictor' | 'consul';
  readonly command: string;
}

export const LICTOR: Target = { name: 'lictor', command: join(ROOT, 'packages/cli/bin/lictor') };
/** Consul 1.21 or 1.8.7, whose path is in LICTOR_BENCH_CONSUL. */
export const CONSUL: Target | undefined =
  process.env['LICTOR_BENCH_CONSUL'] === undefined ? undefined : { name: 'consul', command: process.env['LICTOR_BENCH_CONSUL'] };
/** Another build of Lictor, whose `bin/lictor` is in LICTOR_BENCH_BASELINE. */
export const BASELINE: Target | undefined =
  process.env['LICTOR_BENCH_BASELINE'] === undefined ? undefined : { name: 'lictor', command: process.env['LICTOR_BENCH_BASELINE'] };

/** The token that may do everything on an agent with ACLs. */
export const MANAGEMENT_TOKEN = '5ec2e700-0000-4000-8000-000000000001';
const ACL_CONFIG = `primary_datacenter = "dc1"
acl { enabled = true default_policy = "deny" tokens { master = "${MANAGEMENT_TOKEN}" agent = "${MANAGEMENT_TOKEN}" } }`;
const AS_MANAGER = { 'X-Consul-Token': MANAGEMENT_TOKEN };

export interface DevAgentOptions {
  /** Enables ACLs with default deny. */
  readonly hasAcls?: boolean;
}

/** A running `agent -dev` of a target. */
export class DevAgent {
  readonly target: Target;
  readonly port: number;
  readonly startMs: number;
  readonly #agent: Program;
  readonly #folder: string;
  readonly #others: Program[] = [];
  #headers: Record<string, string> = {};

  private constructor(target: Target, port: number, startMs: number, agent: Program, folder: string) {
    this.target = target;
    this.port = port;
    this.startMs = startMs;
    this.#agent = agent;
    this.#folder = folder;
  }

  /** Resolves when the agent has a leader. `startMs` is the time since its process was started. */
  static async start(target: Target, { hasAcls = false }: DevAgentOptions = {}): Promise<DevAgent> {
    const ports = await freePorts(PORTS.length);
    const folder = mkdtempSync(join(tmpdir(), 'lictor-bench-'));
    const flags = agentFlags(target.command, ports);
    const startedMs = performance.now();
    const args = ['agent', '-dev', '-node=bench', '-log-level=error', ...flags, ...(hasAcls ? [`-hcl=${ACL_CONFIG}`] : [])];
    const agent = new Program({ name: 'agent', command: target.command, args, folder });
    agent.start();
    const port = ports[0] ?? 0;
    for (;;) {
      const leader = await fetch(`http://127.0.0.1:${port}/v1/status/leader`).then(
        (response) => response.text(),
        () => '',
      );
      if (leader.length > 2 && leader.startsWith('"') && (!hasAcls || (await acceptsPolicies(port)))) break;
      if (!agent.isRunning || performance.now() - startedMs > 30_000) throw new Error(`${target.name} did not start`);
      await new Promise((wake) => setTimeout(wake, 5));
    }
    const started = new DevAgent(target, port, performance.now() - startedMs, agent, folder);
    if (hasAcls) started.#headers = AS_MANAGER;
    return started;
  }

  /** Starts another command of the target that uses this agent. It is stopped with the agent. */
  spawn(...args: readonly string[]): void {
    this.spawnProgram(this.target.command, args);
  }

  spawnProgram(command: string, args: readonly string[]): void {
    const environment = { CONSUL_HTTP_ADDR: `127.0.0.1:${this.port}` };
    const program = new Program({
      name: `other-${this.#others.length}`,
      command,
      args,
      folder: this.#folder,
      environment,
    });
    program.start();
    this.#others.push(program);
  }

  async api(method: string, path: string, body?: unknown): Promise<Response> {
    const init = body === undefined ? { method } : { method, body: typeof body === 'string' ? body : JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${this.port}${path}`, { ...init, headers: this.#headers });
    if (!response.ok) throw new Error(`${this.target.name} ${method} ${path}: ${response.status} ${await response.text()}`);
    return response;
  }

  /** Resident memory of the agent in MiB. */
  rssMib(): number {
    return rssMib(this.#agent);
  }

  /** Resident memory of the commands that `spawn` started, in MiB. */
  othersRssMib(): number {
    return this.#others.reduce((sum, program) => sum + rssMib(program), 0);
  }

  /** Processor time of the agent since it started. */
  processorMs(): number {
    return processorTimeMs(this.#agent.pid);
  }

  /** Processor time of the commands that `spawn` started. */
  othersProcessorMs(): number {
    return this.#others.reduce((sum, { pid }) => sum + processorTimeMs(pid), 0);
  }

  async stop(): Promise<void> {
    // Sidecars are stopped gracefully, because Node writes its compile cache only at a regular exit. Otherwise their next start would be
    // measured with whatever cache other runs have left.
    await Promise.all(this.#others.map((program) => program.kill('SIGTERM')));
    await this.#agent.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Consul 1.8.7 starts in its legacy ACL mode, and refuses policies until it has left it. */
async function acceptsPolicies(port: number): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${port}/v1/acl/policy`, { method: 'PUT', headers: AS_MANAGER, body: '{"Name":"first"}' });
  await response.text();
  return response.ok;
}

function rssMib(program: Program): number {
  return program.stats().rssBytes / 2 ** 20;
}
