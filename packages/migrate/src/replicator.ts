import type { Logger } from '@lictor/base';
import { foldName } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { type Changes, findChanges, PENDING, RESTORED, type Row } from './changes.ts';
import { readVersions, writeVersions } from './record.ts';
import type { Problem } from './task.ts';

/** A kind of data whose changes in Consul are repeated in Lictor. */
export interface ReplicatedResource<R extends Row> {
  readonly name: string;
  /** Whether IDs that differ only in case name the same row. Default: false. */
  readonly ignoresCase?: boolean;
  /** Lists the rows that Lictor has now. */
  listOwn(): Promise<readonly { readonly id: string; readonly createIndex: number }[]>;
  /** Makes the changes in Lictor. @returns those that it did not make, with the row's ID in `what` */
  apply(changes: Changes<R>): Promise<readonly Problem[]>;
}

export interface ReplicatorDeps {
  readonly lictor: LictorClient;
  readonly snapshotIndex: number;
  readonly logger: Logger;
}

/** Repeats the changes of one resource, and keeps the record of what it has copied. */
export class Replicator<R extends Row> {
  readonly #resource: ReplicatedResource<R>;
  readonly #deps: ReplicatorDeps;
  #copied: Map<string, string> | undefined;

  constructor(resource: ReplicatedResource<R>, deps: ReplicatorDeps) {
    this.#resource = resource;
    this.#deps = deps;
  }

  /** A refused change may only lack another one, such as the removal of a policy with the same name. So rounds go on while they help. */
  async pass(rows: readonly R[]): Promise<readonly Problem[]> {
    this.#copied ??= await this.#load();
    for (;;) {
      const changes = findChanges(rows, this.#copied, this.#deps.snapshotIndex);
      const count = changes.writes.length + changes.removals.length;
      const problems = count === 0 ? [] : await this.#apply(changes, rows, this.#copied);
      if (problems.length > 0 && problems.length < count) continue;
      return problems.map(({ what, why }) => ({ what: `${JSON.stringify(what)} is not current`, why }));
    }
  }

  async #load(): Promise<Map<string, string>> {
    const { lictor, snapshotIndex } = this.#deps;
    const restored = (await this.#resource.listOwn()).filter(({ createIndex }) => createIndex <= snapshotIndex);
    return new Map([...restored.map(({ id }) => [id, RESTORED] as const), ...(await readVersions(lictor, this.#resource.name))]);
  }

  async #apply(changes: Changes<R>, rows: readonly R[], copied: Map<string, string>): Promise<readonly Problem[]> {
    const { lictor, logger } = this.#deps;
    const { name, ignoresCase = false } = this.#resource;
    const note = async (versions: readonly (readonly [string, string | undefined])[]): Promise<void> => {
      await writeVersions(lictor, name, versions);
      for (const [id, version] of versions) {
        if (version === undefined) copied.delete(id);
        else copied.set(id, version);
      }
    };

    await note(changes.writes.filter(({ id }) => copied.get(id) !== PENDING).map(({ id }) => [id, PENDING]));
    // The former spelling of a row is only forgotten, because its removal would remove the row.
    const present = new Set(ignoresCase ? rows.map(({ id }) => foldName(id)) : []);
    const problems = await this.#resource.apply({ ...changes, removals: changes.removals.filter(({ id }) => !present.has(foldName(id))) });
    const refused = new Set(problems.map(({ what }) => what));
    const written = changes.writes.filter(({ id }) => !refused.has(id));
    const removed = changes.removals.filter(({ id }) => !refused.has(id));
    await note([...written.map(({ id, version }) => [id, String(version)] as const), ...removed.map(({ id }) => [id, undefined] as const)]);
    if (written.length + removed.length > 0)
      logger.named(name).info('copied to Lictor', { written: written.length, removed: removed.length });
    return problems;
  }
}
