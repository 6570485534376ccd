import { memberFactOf } from '@lictor/mesh/internal';
import { MAX_FINGERPRINTS, type SecretUsage } from '@lictor/protocol/internal';
import { ApiError } from '@lictor/sdk';
import { CommandFailure } from '../../../framework/command.ts';
import type { Session } from '../servers.ts';
import type { Obstacle, RotationContext } from './rotation.ts';

/** What the running agents must report about one token or certificate. */
export interface Expectation {
  readonly fingerprint: string;
  /** For example "the new CA". */
  readonly label: string;
  /** The agents that must answer. */
  readonly nodes: readonly string[];
  /** Whether those agents must use the secret. Otherwise no agent may use it. */
  readonly isUsed: boolean;
}

/** Asks the agents what they have loaded, because a file in the folder does not show that it was installed. */
export async function findUnmet({ servers }: RotationContext, expectations: readonly Expectation[]): Promise<Obstacle[]> {
  const obstacles: Obstacle[] = [];
  for (let start = 0; start < expectations.length; start += MAX_FINGERPRINTS) {
    const batch = expectations.slice(start, start + MAX_FINGERPRINTS);
    const { Agents } = await servers.call((session) => readUsage(session, batch));
    const answered = new Set(Agents.map(({ Node }) => Node));
    for (const { fingerprint, label, nodes, isUsed } of batch) {
      const users = new Set(Agents.filter(({ Fingerprints }) => Fingerprints.includes(fingerprint)).map(({ Node }) => Node));
      for (const node of nodes) {
        if (!answered.has(node)) obstacles.push({ node, reason: 'does not answer: it is stopped, or runs an earlier version' });
        else if (isUsed && !users.has(node)) obstacles.push({ node, reason: `does not use ${label} yet` });
      }
      if (!isUsed) for (const node of users) obstacles.push({ node, reason: `still uses ${label}` });
    }
  }
  return obstacles;
}

/** Lists the members and the nodes of the folder. A stopped client has left the cluster, and only its folder shows that it may return. */
export async function listNodes({ cluster, servers }: RotationContext): Promise<{ readonly all: string[]; readonly alive: string[] }> {
  const members = (await servers.call(({ client, signal }) => client.agent.members({ signal }))).map(memberFactOf);
  const expected = [...cluster.nodes, ...members.filter(({ status }) => status === 'alive' || status === 'failed')];
  return {
    all: [...new Set(expected.map(({ name }) => name))],
    alive: members.filter(({ status }) => status === 'alive').map(({ name }) => name),
  };
}

async function readUsage({ client, signal }: Session, expectations: readonly Expectation[]): Promise<SecretUsage> {
  const parameters = { fingerprint: expectations.map(({ fingerprint }) => fingerprint) };
  try {
    return (await client.http.query<SecretUsage>('/v1/agent/lictor/secret-usage', { parameters, signal })).value;
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    throw new CommandFailure('the server runs an earlier version, which cannot report the secrets in use. Upgrade the cluster first.');
  }
}
