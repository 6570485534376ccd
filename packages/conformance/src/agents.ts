import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { aclFlag, AGENT_PORTS, MANAGEMENT_TOKEN, portFlags, requires, TestProcess, until } from '@lictor/test-kit';
import { exchange } from './replay/exchange.ts';

/** The command that runs Lictor's sources. */
export const LICTOR_SOURCE = [process.execPath, '--conditions=lictor-source', resolve(import.meta.dirname, '../../cli/src/main.ts')];
const FETCHED_CONSUL = resolve(import.meta.dirname, '../../../node_modules/.cache/consul-1.8.7/consul');

/** A new `agent -dev -node=obs` process on free loopback ports. */
export interface RunningAgent {
  readonly baseUrl: string;
  readonly dnsPort: number;
  readonly rpcPort: number;
  stop(): Promise<void>;
}

export interface AgentPair {
  readonly ours: RunningAgent;
  readonly theirs: RunningAgent;
  stop(): Promise<void>;
}

/**
 * Returns the path of Consul 1.8.7 from LICTOR_CONSUL or scripts/fetch-consul.sh. Without one, returns undefined and prints the reason; in
 * CI that is an error.
 */
export function findConsul(): string | undefined {
  const named = process.env['LICTOR_CONSUL'];
  if (named !== undefined && named !== '') {
    if (!existsSync(named)) throw new Error(`LICTOR_CONSUL names no file: ${named}`);
    return named;
  }
  return requires('Consul (scripts/fetch-consul.sh, or LICTOR_CONSUL)', existsSync(FETCHED_CONSUL)) ? FETCHED_CONSUL : undefined;
}

/** @param aclSettings enables ACLs, with these further settings of the `acl` block */
export async function startPair(consul: string, aclSettings?: string): Promise<AgentPair> {
  const flags = ['-bind=127.0.0.1', ...(aclSettings === undefined ? [] : [aclFlag(aclSettings)])];
  const [ours, theirs] = await Promise.all([startAgent(LICTOR_SOURCE, flags, isSynced), startAgent([consul], flags, isSynced)]);
  return { ours, theirs, stop: async () => void (await Promise.all([ours.stop(), theirs.stop()])) };
}

/** @throws Error with the agent's output when it ends, or does not become ready */
export async function startAgent(command: readonly string[], flags: readonly string[], isReady = hasLeader): Promise<RunningAgent> {
  const [program = '', ...leadingArgs] = command;
  const free = await freePorts(AGENT_PORTS.length);
  const agent = new TestProcess(program, [...leadingArgs, 'agent', '-dev', '-node=obs', '-log-level=error', ...flags, ...portFlags(free)]);
  const baseUrl = `http://127.0.0.1:${free[0]}`;
  await until(() => !agent.running || isReady(baseUrl), 'the agent is ready', { retryErrors: true }).catch(() => agent.stop('SIGKILL'));
  if (!agent.running) throw new Error(`${program} did not start:\n${agent.output.slice(-4000)}`);
  return { baseUrl, dnsPort: free[1] ?? 0, rpcPort: free[3] ?? 0, stop: async () => void (await agent.stop('SIGKILL')) };
}

async function hasLeader(baseUrl: string): Promise<boolean> {
  return (await exchange(baseUrl, 'GET', '/v1/status/leader')).body.includes('127.0.0.1:');
}

/** Whether the agent has a leader and a CA and has registered its node with its health check and addresses. */
async function isSynced(baseUrl: string): Promise<boolean> {
  const expected = { '/v1/health/node/obs': 'serfHealth', '/v1/catalog/node/obs': '"lan"', '/v1/connect/ca/roots': 'RootCert' };
  const answers = Object.entries(expected).map(async ([path, text]) => {
    const { status, body } = await exchange(baseUrl, 'GET', path, { 'X-Consul-Token': MANAGEMENT_TOKEN });
    return status === 200 && body.includes(text);
  });
  return (await Promise.all(answers)).every(Boolean);
}
