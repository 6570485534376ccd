import { foldName } from '@lictor/protocol/internal';
import { WorkQueue } from '../api/work-queue.ts';
import { readClusterId } from '../common/cluster-id.ts';
import { type ControllerContext, oncePerTerm } from '../common/context.ts';
import { repeatRounds } from '../common/rounds.ts';
import { GRACE_MS } from './mesh-name.ts';
import { NameTable } from './name-table.ts';
import { Records } from '../common/records.ts';

/** Returns the names of the mesh that a part of the controller needs, or undefined while it does not know them all. */
type NamesInUse = () => Iterable<string> | undefined;

/** Returns the names of a leader's term, which pods, resources and Gateways share. */
export const nameStoreOf = oncePerTerm((context: ControllerContext) => new NameStore(context));

/** Keeps the table of names on the servers, and frees those that nothing has used for a grace time. */
class NameStore {
  readonly table: NameTable;
  /** Resolves when the table has what earlier leaders have decided. It must not be used before. */
  readonly loaded: Promise<void>;
  readonly #context: ControllerContext;
  readonly #users: NamesInUse[] = [];
  readonly #unusedSinceMs = new Map<string, number>();

  constructor(context: ControllerContext) {
    this.#context = context;
    this.table = new NameTable(context.settings);
    this.loaded = this.table.isNamespaced ? this.#follow() : Promise.resolve();
    this.loaded.catch(() => undefined);
  }

  addUser(namesInUse: NamesInUse): void {
    this.#users.push(namesInUse);
  }

  async #follow(): Promise<void> {
    const { table } = this;
    const clusterId = await readClusterId(this.#context);
    const records = new Records('namespaces', clusterId, this.#context);
    const writes = new WorkQueue((name) => records.set(name, table.holders.get(name) ?? ''), this.#context);
    const round = async (isFirst: boolean): Promise<void> => {
      // The registry records a name before any pod can log in with it, in every mode, so its records come first.
      for (const source of isFirst ? [new Records('names', clusterId, this.#context), records] : [records]) {
        await source.refresh();
        if (isFirst) for (const name of source.names()) table.hold(source.get(name), name);
      }
      this.#releaseUnused();
      for (const [name, namespace] of table.holders) if (records.get(name) !== namespace) writes.add(name);
    };
    await repeatRounds(round, 'cannot read the namespaces of the services', this.#context);
    table.onChange((_, name) => writes.add(name));
  }

  #releaseUnused(): void {
    const lists = this.#users.map((namesInUse) => namesInUse());
    if (lists.includes(undefined)) return;
    const used = new Set(lists.flatMap((names = []) => Array.from(names, foldName)));
    const nowMs = this.#context.clock.monotonic();
    for (const name of this.table.holders.keys()) {
      const sinceMs = this.#unusedSinceMs.get(name) ?? nowMs;
      this.#unusedSinceMs.delete(name);
      if (used.has(name)) continue;
      if (nowMs - sinceMs < GRACE_MS) this.#unusedSinceMs.set(name, sinceMs);
      else this.table.release(name);
    }
  }
}
