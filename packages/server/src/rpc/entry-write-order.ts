import { oneAtATime } from '@lictor/base';
import { cancelled } from '@lictor/protocol/internal';
import { type ChangeScope, isCheckedByLeader, scopeOf } from '../queries/config-changes.ts';
import type { EntryChange } from '../queries/entry-rules.ts';
import type { WriteContext } from './types.ts';

/**
 * Orders the writes of config entries. Only the leader checks some rules between entries, so two writes that were checked against the same
 * state could break a rule together. Writes begin in their order of arrival, and run concurrently while their scopes do not overlap.
 */
export class EntryWriteOrder {
  readonly #inTurn = oneAtATime();
  readonly #running = new Map<Promise<unknown>, ChangeScope>();

  /** Runs a write of these changes. It skips the queue when none of the leader's rules concerns them, as for most intentions. */
  run<Value>(changes: readonly EntryChange[], context: WriteContext, write: () => Promise<Value>): Promise<Value> {
    if (!changes.some(isCheckedByLeader)) return write();
    return this.#run(
      () => scopeOf(context.reader(), changes),
      () => (context.options.signal?.aborted === true ? Promise.reject(cancelled()) : write()),
    );
  }

  /** Runs a write that may change any entry. */
  runAlone<Value>(write: () => Promise<Value>): Promise<Value> {
    return this.#run(() => 'all', write);
  }

  async #run<Value>(readScope: () => ChangeScope, write: () => Promise<Value>): Promise<Value> {
    const { result } = await this.#inTurn(async () => {
      let scope = readScope();
      if (this.#running.values().some((other) => scope === 'all' || other === 'all' || !scope.isDisjointFrom(other))) {
        await Promise.allSettled(this.#running.keys());
        // The earlier writes may have linked more services.
        scope = readScope();
      }
      const started: Promise<Value> = write().finally(() => this.#running.delete(started));
      this.#running.set(started, scope);
      // The promise is wrapped, so that the next turn does not wait for it.
      return { result: started };
    });
    return result;
  }
}
