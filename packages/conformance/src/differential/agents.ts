import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { freePorts } from '@lictor/base/testing';
import { TestProcess } from '@lictor/test-kit';
import { exchange } from '../replay/exchange.ts';

const LICTOR_MAIN = fileURLToPath(new URL('../../../cli/src/main.ts', import.meta.url));
const FETCHED_CONSUL = fileURLToPath(new URL('../../../../node_modules/.cache/consul-1.8.7/consul', import.meta.url));
const PORTS = ['http', 'dns', 'grpc', 'server', 'serf-lan', 'serf-wan'] as const;
const START_MS = 30_000;
const POLL_MS = 20;

/** The token that may do everything on agents with ACLs. */
export const MANAGEMENT_TOKEN = '5ec2e700-0000-4000-8000-000000000001';

/** A new `agent -dev -node=obs` process on free loopback ports. */
export interface RunningAgent {
  readonly baseUrl: string;
  readonly dnsPort: number;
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
  if (existsSync(FETCHED_CONSUL)) return FETCHED_CONSUL;
  if (process.env['CI'] === 'true') throw new Error('CI must have the real Consul: scripts/fetch-consul.sh');
  process.stderr.write('skipped: no real Consul here: scripts/fetch-consul.sh fetches it, LICTOR_CONSUL names another\n');
  return undefined;
}

/** @param aclSettings enables ACLs, with these further settings of the `acl` block */
export async function startPair(consul: string, aclSettings?: string): Promise<AgentPair> {
  const tokens = `tokens { master = "${MANAGEMENT_TOKEN}" agent = "${MANAGEMENT_TOKEN}" }`;
  const flags = aclSettings === undefined ? [] : [`-hcl=primary_datacenter = "dc1" acl { enabled = true ${aclSettings} ${tokens} }`];
  const [ours, theirs] = await Promise.all([
    startAgent(process.execPath, ['--conditions=lictor-source', LICTOR_MAIN], ['-log-level=error', ...flags]),
    startAgent(consul, [], ['-log-level=err', ...flags]),
  ]);
  return {
    ours,
    theirs,
    stop: async () => {
      await Promise.all([ours.stop(), theirs.stop()]);
    },
  };
}

async function startAgent(program: string, leadingArgs: readonly string[], flags: readonly string[]): Promise<RunningAgent> {
  const free = await freePorts(PORTS.length);
  const portFlags = PORTS.map((name, position) => `-${name}-port=${free[position]}`);
  const args = [...leadingArgs, 'agent', '-dev', '-node=obs', '-bind=127.0.0.1', ...flags, ...portFlags];
  const agent = new TestProcess(program, args);
  const baseUrl = `http://127.0.0.1:${free[0]}`;
  const deadlineMs = performance.now() + START_MS;
  while (!(await isReady(baseUrl))) {
    if (!agent.running || performance.now() > deadlineMs) {
      agent.signal('SIGKILL');
      throw new Error(`${program} did not start:\n${agent.output.slice(-4000)}`);
    }
    await new Promise((wake) => setTimeout(wake, POLL_MS));
  }
  return { baseUrl, dnsPort: free[1] ?? 0, stop: async () => void (await agent.stop('SIGKILL')) };
}

/** Whether the agent has a leader and a CA and has registered its node with its health check and addresses. */
async function isReady(baseUrl: string): Promise<boolean> {
  const expected = { '/v1/health/node/obs': 'serfHealth', '/v1/catalog/node/obs': '"lan"', '/v1/connect/ca/roots': 'RootCert' };
  const answers = Object.entries(expected).map(async ([path, text]) => {
    const { status, body } = await exchange(baseUrl, 'GET', path, { 'X-Consul-Token': MANAGEMENT_TOKEN }, undefined);
    return status === 200 && body.includes(text);
  });
  return (await Promise.all(answers).catch(() => [false])).every(Boolean);
}
