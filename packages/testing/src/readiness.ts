import { ApiError, type LictorClient } from '@lictor/sdk';

/**
 * Whether the node of the client's agent is in the catalog with a passing `serfHealth`. The leader adds it some time after the election.
 * A client whose token may not read the agent or the node cannot tell, and does not make its caller wait.
 */
export async function isInCatalog(client: LictorClient): Promise<boolean> {
  try {
    const { value: checks } = await client.health.node((await client.agent.self()).Config.NodeName);
    return checks.some(({ CheckID, Status }) => CheckID === 'serfHealth' && Status === 'passing');
  } catch (error) {
    return error instanceof ApiError && error.status === 403;
  }
}
