import { randomUUID } from 'node:crypto';
import { onTestFinished } from 'vitest';
import { type ClusterOptions, startCluster } from '../../start-cluster.ts';
import type { TestAgent } from '../../test-agent.ts';

export interface HttpAnswer {
  readonly status: number;
  readonly text: string;
  readonly headers: Headers;
}

export const READ_NODES = 'node_prefix "" { policy = "read" }';

/** The rules that give one level of access to some services. */
export function serviceRules(level: 'read' | 'write', ...names: string[]): string {
  return names.map((name) => `service "${name}" { policy = "${level}" }\n`).join('');
}

/** Sends a request such as `GET agent/self`. With an empty token, the request is anonymous. */
export async function ask(agent: TestAgent, token: string, line: string, body?: unknown): Promise<HttpAnswer> {
  const [method = '', path = ''] = line.split(' ');
  const response = await fetch(`${agent.httpAddress}/v1/${path}`, {
    method,
    headers: { 'X-Consul-Token': token },
    body: body === undefined ? null : JSON.stringify(body),
  });
  return { status: response.status, text: await response.text(), headers: response.headers };
}

/** Starts a cluster with default deny for the running test, by default one server and one client agent. */
export async function startAclCluster(options: ClusterOptions = {}) {
  const cluster = await startCluster({ acl: true, clients: 1, clock: 'manual', ...options });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const manage = async (line: string, body?: unknown, agent = leader): Promise<string> => {
    const { status, text } = await ask(agent, cluster.managementToken, line, body);
    if (status !== 200) throw new Error(`${line}: ${status} ${text}`);
    return text;
  };
  const createToken = async (Rules: string, fields: object = {}) => {
    const Name = `policy-${randomUUID()}`;
    const { ID } = JSON.parse(await manage('PUT acl/policy', { Name, Rules })) as { ID: string };
    const token = JSON.parse(await manage('PUT acl/token', { Policies: [{ ID }], ...fields })) as {
      AccessorID: string;
      SecretID: string;
      ExpirationTime: string;
    };
    return {
      accessor: token.AccessorID,
      secret: token.SecretID,
      setRules: (next: string) => manage(`PUT acl/policy/${ID}`, { Name, Rules: next }),
      remove: () => manage(`DELETE acl/token/${token.AccessorID}`),
      /** Moves the clock to the token's expiration time. */
      expire: () => cluster.clock.advance(Date.parse(token.ExpirationTime) - cluster.clock.now() + 1),
    };
  };
  return { cluster, leader, agent: cluster.agent, manage, createToken };
}
