import { systemClock } from '@lictor/base/system';
import { decodeSnapshotNow, readArchive } from '@lictor/server/internal/testing';
import type { ClusterServer } from '../../cluster/support/server.ts';
import { until } from '../../support/process.ts';

/** Everything that a server's state contains at one index: rows and tombstones by table and key. */
export interface ReplicatedState {
  readonly index: number;
  readonly tables: Readonly<Record<string, TableContent>>;
}

interface TableContent {
  readonly index: number;
  readonly rows: Readonly<Record<string, unknown>>;
  readonly tombstones: Readonly<Record<string, number>>;
}

/** Saves a backup of the state of exactly this server, leader or not, or of the leader's state through this agent. */
export async function saveSnapshot(server: ClusterServer, state: 'own' | 'leader' = 'own'): Promise<Uint8Array> {
  const response = await server.fetch(state === 'own' ? '/v1/snapshot?stale' : '/v1/snapshot');
  const body = new Uint8Array(await response.arrayBuffer());
  if (!response.ok) throw new Error(`${server.name} snapshot: ${response.status} ${Buffer.from(body).toString()}`);
  return body;
}

export async function restoreSnapshot(server: ClusterServer, archive: Uint8Array): Promise<void> {
  const response = await server.fetch('/v1/snapshot', { method: 'PUT', body: archive });
  if (!response.ok) throw new Error(`${server.name} restore: ${response.status} ${await response.text()}`);
}

/** Waits until all servers have applied the same entries, and returns their states. */
export function statesAtOneIndex(servers: readonly ClusterServer[]): Promise<readonly ReplicatedState[]> {
  return until(
    async () => {
      const states = await Promise.all(servers.map(async (server) => contentOf(await saveSnapshot(server))));
      return states.every(({ index }) => index === states[0]?.index) ? states : undefined;
    },
    'all servers have applied the same entries',
    { timeoutMs: 60_000 },
  );
}

async function contentOf(archive: Uint8Array): Promise<ReplicatedState> {
  const { state } = await readArchive(archive, systemClock);
  const { lastIndex, tables } = decodeSnapshotNow(state);
  // Every version has the record of the ACL bootstrap, but those before 0.3.0 leave its table out of backups.
  const common = [...tables].filter(([name]) => name !== 'system-metadata');
  const content = common.map(([name, { index, rows, tombstones }]) => {
    const table: TableContent = { index, rows: Object.fromEntries(rows.entries()), tombstones: Object.fromEntries(tombstones.entries()) };
    return [name, table] as const;
  });
  return { index: lastIndex, tables: Object.fromEntries(content) };
}
