import { Secret } from '@lictor/protocol/internal';
import { createGossipKey } from '../../keygen.ts';
import { writeGossipKey } from '../gossip-key.ts';
import type { Session } from '../servers.ts';
import type { Obstacle, Rotation, RotationContext } from './rotation.ts';
import { listNodes } from './usage.ts';

/** The keyring reaches only running agents, so the rotation waits for all of them before it begins, and again before it removes a key. */
export function rotateGossipKey(context: RotationContext): Rotation {
  const { servers, deps } = context;
  const findObstacles = async (): Promise<Obstacle[]> => {
    const { all, alive } = await listNodes(context);
    return all.filter((node) => !alive.includes(node)).map((node) => ({ node, reason: 'is not running, and would miss the new key' }));
  };
  return {
    nodes: context.cluster.nodes,
    endsBeforeInstall: true,
    createMaterial: async () => createGossipKey(deps.random),
    stages: [
      { kind: 'wait', findObstacles },
      { kind: 'change', summary: 'The agents encrypt with the new key.', apply: (key) => servers.call((session) => useKey(session, key)) },
      { kind: 'wait', findObstacles },
      { kind: 'change', summary: 'Removed the old key.', apply: (key) => servers.call((session) => removeOtherKeys(session, key)) },
    ],
  };
}

async function useKey({ folder, cluster, client, signal }: Session, key: string): Promise<void> {
  await client.operator.installKey(new Secret(key), { signal });
  await client.operator.useKey(new Secret(key), { signal });
  writeGossipKey(folder, cluster, key);
}

async function removeOtherKeys(session: Session, key: string): Promise<void> {
  const { client, signal } = session;
  // An agent that was away for a moment may still encrypt with the old key.
  await useKey(session, key);
  const installed = new Set((await client.operator.keyring({ signal })).flatMap(({ Keys }) => Object.keys(Keys ?? {})));
  for (const other of installed) if (other !== key) await client.operator.removeKey(new Secret(other), { signal });
}
