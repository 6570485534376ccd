import type { Entry, SnapshotMeta } from '../../core/entry.ts';
import type { StateMachine } from '../ports.ts';

/** A list of all commands, so that lost, duplicated and reordered ones are visible. */
export class ListMachine implements StateMachine {
  commands: string[] = [];
  /** The metadata of the snapshot that was restored last. */
  restoredFrom: SnapshotMeta | undefined;
  /** While this is pending, a command is half done: the first of a batch is applied, the others are not. */
  gate: Promise<void> | undefined;
  cost = Infinity;

  snapshotCost(): number {
    return this.cost;
  }

  apply(entries: readonly Entry[]): readonly unknown[] | Promise<readonly unknown[]> {
    const [first, ...rest] = entries.map(({ data }) => Buffer.from(data).toString());
    const results = [this.commands.push(first ?? '')];
    const others = (): number[] => rest.map((command) => this.commands.push(command));
    return this.gate === undefined ? [...results, ...others()] : this.gate.then(() => [...results, ...others()]);
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return slicesOf([...this.commands]);
  }

  async restore(state: AsyncIterable<Uint8Array>, meta: SnapshotMeta): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const part of state) parts.push(Uint8Array.from(part));
    this.commands = Buffer.concat(parts).toString().split('\n').slice(0, -1);
    this.restoredFrom = meta;
  }
}

async function* slicesOf(commands: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const command of commands) {
    await Promise.resolve();
    yield Buffer.from(`${command}\n`);
  }
}
