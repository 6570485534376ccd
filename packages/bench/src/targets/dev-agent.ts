import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '@lictor/base/testing';
import { agentFlags, PORTS } from './agent-flags.ts';
import { BenchProgram } from './bench-program.ts';
import type { Scope } from './scope.ts';
import type { Target } from './target.ts';

const LOOK_EVERY_MS = 5;

/** The token that may do everything on an agent with ACLs. */
export const MANAGEMENT_TOKEN = '5ec2e700-0000-4000-8000-000000000001';
const ACL_CONFIG = `primary_datacenter = "dc1"
acl { enabled = true default_policy = "deny" tokens { master = "${MANAGEMENT_TOKEN}" agent = "${MANAGEMENT_TOKEN}" } }`;

/** A running `agent -dev` of a target. */
export class DevAgent extends BenchProgram {
  readonly target: Target;
  readonly port: number;
  readonly dnsPort: number;
  /** The time from the start of the process until it named a leader. */
  startMs = 0;
  readonly #headers: Record<string, string>;

  private constructor(target: Target, scope: Scope, ports: readonly number[], hasAcls: boolean) {
    const { command, environment = {} } = target;
    const args = [
      'agent',
      '-dev',
      '-node=bench',
      '-log-level=error',
      ...agentFlags(command, ports),
      ...(hasAcls ? [`-hcl=${ACL_CONFIG}`] : []),
    ];
    super(scope, { name: target.name, command, args, environment, folder: scope.createFolder() });
    this.target = target;
    this.port = ports[0] ?? 0;
    this.dnsPort = ports[1] ?? 0;
    this.#headers = hasAcls ? { 'X-Consul-Token': MANAGEMENT_TOKEN } : {};
  }

  /** Resolves when the agent has a leader. With ACLs it denies by default. */
  static async start(target: Target, scope: Scope, { hasAcls = false } = {}): Promise<DevAgent> {
    const agent = new DevAgent(target, scope, await freePorts(PORTS.length), hasAcls);
    const startedMs = performance.now();
    agent.start();
    await agent.#until(async () => (await (await agent.api('GET', '/v1/status/leader')).text()).includes(':'));
    agent.startMs = performance.now() - startedMs;
    // Consul 1.8.7 starts in its legacy ACL mode, and refuses policies until it has left it.
    if (hasAcls) await agent.#until(async () => (await agent.api('PUT', '/v1/acl/policy', { Name: 'first' })).ok);
    return agent;
  }

  async api(method: string, path: string, body?: unknown): Promise<Response> {
    const init = body === undefined ? { method } : { method, body: typeof body === 'string' ? body : JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${this.port}${path}`, { ...init, headers: this.#headers });
    if (!response.ok) throw new Error(`${this.name} ${method} ${path}: ${response.status} ${await response.text()}`);
    return response;
  }

  /** Reads `/v1/agent/connect/ca/PATH`. A leader may answer before it has set up its CA, so this waits for the CA first. */
  async readCa<T>(path: string): Promise<T> {
    await this.#until(async () => (await (await this.api('GET', '/v1/connect/ca/roots')).text()).includes('CERTIFICATE'));
    return (await (await this.api('GET', `/v1/agent/connect/ca/${path}`)).json()) as T;
  }

  async #until(condition: () => Promise<boolean>): Promise<void> {
    while (!(await condition().catch(() => false))) {
      this.mustRun();
      await sleep(LOOK_EVERY_MS);
    }
  }
}
