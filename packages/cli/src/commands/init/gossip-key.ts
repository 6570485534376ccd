import { type Cluster, holdersOf } from './cluster.ts';
import type { ClusterFolder } from './folder.ts';
import type { Session } from './servers.ts';

/** Copies the cluster's primary key into the folder, because `lictor keyring` changes it without the folder. */
export async function followGossipKey({ folder, cluster, client, signal }: Session): Promise<void> {
  const pools = await client.operator.keyring({ localOnly: true, signal });
  const [primary, ...others] = new Set(pools.flatMap(({ PrimaryKeys }) => Object.keys(PrimaryKeys ?? {})));
  if (primary === undefined || others.length > 0) throw new Error('the members do not agree on one primary key');
  writeGossipKey(folder, cluster, primary);
}

export function writeGossipKey(folder: ClusterFolder, cluster: Cluster, key: string): void {
  for (const holder of holdersOf(cluster)) folder.replace(holder, 'gossip.key', `${key}\n`);
}
