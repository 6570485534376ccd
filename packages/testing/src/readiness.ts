import { ApiError, type LictorClient } from '@lictor/sdk';

/**
 * Whether the node of the client's agent is in the catalog with a passing `serfHealth`. The leader adds it some time after the election.
 * A client whose token may not read the agent or the node cannot tell, and does not make its caller wait. A management token is
 * denied only until the first leader has created it.
 */
export async function isInCatalog(client: LictorClient, hasManagementToken = false): Promise<boolean> {
  try {
    const { value: checks } = await client.health.node((await client.agent.self()).Config.NodeName);
    return checks.some(({ CheckID, Status }) => CheckID === 'serfHealth' && Status === 'passing');
  } catch (error) {
    return !hasManagementToken && error instanceof ApiError && error.status === 403;
  }
}

export async function knowsLeader(client: LictorClient): Promise<boolean> {
  return (await client.status.leader().catch(() => '')) !== '';
}

interface LeaderOptions<Server> {
  readonly signal?: AbortSignal;
  /** Default: all servers can reach each other. */
  readonly areConnected?: (one: Server, other: Server) => boolean;
}

/** Returns the server that is connected to a majority of these, and that all connected servers name as their leader. */
export async function agreedLeader<Server extends { readonly name: string; readonly client: LictorClient }>(
  servers: readonly Server[],
  { areConnected = () => true, ...options }: LeaderOptions<Server> = {},
): Promise<Server | undefined> {
  const answers = servers.map(({ client }) =>
    client.operator.raftConfiguration({ consistency: 'stale', ...options }).catch(() => undefined),
  );
  const named = (await Promise.all(answers)).map((answer) => answer?.Servers.find(({ Leader }) => Leader)?.Node);
  return servers.find((candidate) => {
    const votes = servers.flatMap((server, at) => (areConnected(candidate, server) ? [named[at]] : []));
    return votes.length * 2 > servers.length && votes.every((name) => name === candidate.name);
  });
}

/** Polls a condition until it has a value. @throws Error with the text `failure` when `performance.now()` has passed the deadline */
export async function poll<T>(
  condition: () => Promise<T | undefined | false>,
  everyMs: number,
  deadlineMs: number,
  failure: string,
): Promise<T> {
  for (;;) {
    const found = await condition();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > deadlineMs) throw new Error(failure);
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
