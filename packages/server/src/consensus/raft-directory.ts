import { LictorError } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import { readSmallFile, writeSmallFile } from './small-files.ts';

/** Which cluster and which node the log in a data directory belongs to. */
export interface Identity {
  readonly clusterId: string;
  readonly nodeId: string;
  /** SHA-256 of the peers.json from which the cluster was recovered; empty when there was none, `pending` during a recovery. */
  readonly recovery: string;
  readonly format: Format;
}

/**
 * The format number in `cluster.json`.
 *
 * 1. The format of the first release.
 * 2. The same fields, but the log or the snapshots use replicated features that the first release would apply differently. The first
 *    release refuses to start with this number.
 */
export type Format = 1 | 2;

export const IDENTITY_FILE = 'cluster.json';
const NEWEST_FORMAT: Format = 2;

/** Files of Consul's Raft log, whose format differs. */
const CONSUL_FILES = ['raft.db', 'wal'] as const;

/**
 * The small files in a server's `raft` folder, beside its log and snapshots.
 * @throws LictorError when the folder was written by Consul, by another node or by a newer version
 */
export class RaftDirectory {
  readonly #files: SnapshotFiles;
  readonly #nodeId: string;

  constructor(files: SnapshotFiles, nodeId: string) {
    this.#files = files;
    this.#nodeId = nodeId;
  }

  /** Reads the identity of the log. Returns undefined when this server has never belonged to a cluster. */
  async identity(): Promise<Identity | undefined> {
    const identity = await readIdentity(this.#files);
    // Raft counts votes by node id: the votes in this log must not be cast again under another id.
    if (identity === undefined || identity.nodeId === this.#nodeId) return identity;
    throw new LictorError('internal', `the raft log was written by node ${identity.nodeId}, and this is node ${this.#nodeId}`);
  }

  /** Records which cluster the log belongs to. */
  async adopt(clusterId: string, recovery = '', format: Format = 1): Promise<void> {
    await writeSmallFile(this.#files, IDENTITY_FILE, encodeIdentity({ clusterId, nodeId: this.#nodeId, recovery, format }));
  }

  /** Keeps the first release from opening this log. */
  async refuseFirstRelease(): Promise<void> {
    const identity = await this.identity();
    if (identity?.format === 1) await this.adopt(identity.clusterId, identity.recovery, NEWEST_FORMAT);
  }

  /** Reads a file of the folder. Returns undefined when there is no such file. */
  read(name: string): Promise<string | undefined> {
    return readSmallFile(this.#files, name);
  }

  rename(from: string, to: string): Promise<void> {
    return this.#files.rename(from, to);
  }
}

/**
 * Reads the identity without checking which node asks. Undefined when the log belongs to no cluster yet.
 * @throws LictorError when the folder was written by Consul or by a newer version, or is damaged
 */
export async function readIdentity(files: SnapshotFiles): Promise<Identity | undefined> {
  const names = await files.list();
  const foreign = CONSUL_FILES.find((name) => names.includes(name));
  if (foreign !== undefined) {
    throw new LictorError(
      'internal',
      `the data directory holds a raft log of Consul (${foreign}). Start with an empty one, and restore a snapshot to bring the state over`,
    );
  }
  const text = await readSmallFile(files, IDENTITY_FILE);
  return text === undefined ? undefined : parseIdentity(text);
}

export function encodeIdentity({ clusterId, nodeId, recovery, format }: Identity): string {
  return `${JSON.stringify({ Format: format, ClusterID: clusterId, NodeID: nodeId, Recovery: recovery }, undefined, 2)}\n`;
}

/** @throws LictorError when the file is damaged or was written by a newer version */
export function parseIdentity(text: string): Identity {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (thrown) {
    throw new LictorError('internal', `raft/${IDENTITY_FILE} is damaged`, { cause: thrown });
  }
  const { Format, ClusterID, NodeID, Recovery } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof Format === 'number' && Format > NEWEST_FORMAT) {
    throw new LictorError(
      'internal',
      `the data directory was written by a newer version of Lictor (format ${Format}, this one knows ${NEWEST_FORMAT})`,
    );
  }
  if ((Format !== 1 && Format !== 2) || typeof ClusterID !== 'string' || typeof NodeID !== 'string') {
    throw new LictorError('internal', `raft/${IDENTITY_FILE} is damaged`);
  }
  return { clusterId: ClusterID, nodeId: NodeID, recovery: typeof Recovery === 'string' ? Recovery : '', format: Format };
}
