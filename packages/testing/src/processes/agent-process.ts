import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createClient, type LictorClient } from '@lictor/sdk';
import { LICTOR_COMMAND, Program, type ProgramPlan, until } from '@lictor/test-kit';
import { agentConfig, type AgentPlan } from '../cluster/agent-config.ts';
import { agreedLeader, knowsLeader } from '../readiness.ts';

/** Measured agents have Consul's default timing, and the fastest one for Raft. */
export const MEASURED_SETTINGS = `
  log_level = "warn"
  performance { raft_multiplier = 1 }
  telemetry { prometheus_retention_time = "60s" disable_hostname = true }
  limits { http_max_conns_per_client = 10000 rpc_max_conns_per_client = 1000 }`;

/** An agent in a process of its own, with a client for it. */
export class AgentProcess extends Program {
  readonly httpAddress: string;
  readonly client: LictorClient;

  /** @param hcl Additional configuration */
  constructor(plan: AgentPlan, environment: ProgramPlan['environment'] = {}, hcl = '') {
    const args = ['agent', `-hcl=${agentConfig(plan, MEASURED_SETTINGS)} ${hcl}`];
    super({ name: plan.name, folder: dirname(plan.dataDir), command: LICTOR_COMMAND, args, environment });
    this.httpAddress = `http://127.0.0.1:${plan.ports.http}`;
    this.client = createClient({ address: this.httpAddress });
  }

  /** @throws Error after a timeout */
  async waitForLeader(): Promise<void> {
    await until(() => knowsLeader(this.client), `${this.name} has a leader`);
  }

  /** Ends the process and closes the client. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    await this.client.close();
  }
}

/** Creates a temporary folder, which the stack removes. */
export async function createFolder(stack: AsyncDisposableStack, name: string): Promise<string> {
  return stack.use(await mkdtempDisposable(join(tmpdir(), `lictor-${name}-`))).path;
}

/** Waits until all running servers name the same leader, and returns it. @throws Error after a timeout */
export function leaderOf(servers: readonly AgentProcess[]): Promise<AgentProcess> {
  const running = (): AgentProcess[] => servers.filter(({ isRunning }) => isRunning);
  return until(() => agreedLeader(running(), { signal: AbortSignal.timeout(2_000) }), 'the servers agree on a leader');
}
