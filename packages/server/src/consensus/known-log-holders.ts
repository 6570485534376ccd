import { type Logger, maybeParseJson } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import { readSmallFile, writeSmallFile } from './small-files.ts';

const FILE = 'participants.json';
const FORMAT = 1;

/**
 * The members of the cluster that are known to have held its log. Raft relies on what a member has acknowledged and voted for, so a member
 * that returns without its log must be distinguished from a new member. The set is kept on disk for the case that all servers restart.
 */
export class KnownLogHolders {
  readonly #files: SnapshotFiles | null;
  readonly #logger: Logger;
  readonly #ids = new Set<string>();
  #clusterId = '';
  #saved = Promise.resolve();

  constructor(files: SnapshotFiles | null, logger: Logger) {
    this.#files = files;
    this.#logger = logger;
  }

  /** Reads the set that was saved for this cluster. A later call saves it instead, because a failed disk may have missed changes. */
  async load(clusterId: string): Promise<void> {
    if (this.#clusterId === clusterId) return this.#save();
    const text = this.#files === null ? undefined : await readSmallFile(this.#files, FILE);
    this.#clusterId = clusterId;
    for (const id of text === undefined ? [] : this.#parse(text)) this.#ids.add(id);
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  set(id: string, holdsLog: boolean): void {
    if (this.#ids.has(id) === holdsLog) return;
    if (holdsLog) this.#ids.add(id);
    else this.#ids.delete(id);
    this.#save();
  }

  /** Resolves when the last change is on disk, or could not be written. */
  flushed(): Promise<void> {
    return this.#saved;
  }

  #save(): void {
    const files = this.#files;
    if (files === null) return;
    const text = JSON.stringify({ Format: FORMAT, ClusterID: this.#clusterId, NodeIDs: [...this.#ids].sort() });
    this.#saved = this.#saved
      .then(() => writeSmallFile(files, FILE, `${text}\n`))
      .catch((error: unknown) =>
        this.#logger.warn('could not save the members that have held the log', { error: LictorError.from(error) }),
      );
  }

  #parse(text: string): readonly string[] {
    const { Format, ClusterID, NodeIDs } = (maybeParseJson(text) ?? {}) as Readonly<Record<string, unknown>>;
    // A file with another cluster id was written before a recovery with peers.json gave the cluster a new id.
    if (Format === FORMAT && ClusterID !== this.#clusterId) return [];
    if (Format === FORMAT && Array.isArray(NodeIDs)) return NodeIDs.filter((id) => typeof id === 'string');
    this.#logger.warn(`${FILE} cannot be read: members that return without their log may not be recognised`);
    return [];
  }
}
