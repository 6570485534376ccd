import type { EntryChange } from '../../queries/config-changes.ts';
import { inBatches } from '../batches.ts';

/** Applies all of the changes or none. @returns why this datacenter refuses them, or undefined when they were applied */
export type TryChanges = (changes: readonly EntryChange[]) => Promise<string | undefined>;

export interface RefusedChange {
  readonly change: EntryChange;
  readonly problem: string;
}

/** The most entries that the primary can have changed in one step, by `config apply`. */
const MAX_JOINT_CHANGES = 1000;

/**
 * Applies as many changes as this datacenter accepts, and returns the others. Every state on the way is valid.
 *
 * 1. Whole batches come first, so that what the primary has changed in one small step is one step here too.
 * 2. The changes of refused batches are tried singly for as long as one succeeds, because each may have waited for another.
 * 3. The rest is tried together, because some changes are valid only as a group, such as a new protocol for a router and its destination.
 */
export async function applyAccepted(changes: readonly EntryChange[], tryChanges: TryChanges): Promise<readonly RefusedChange[]> {
  let refused: RefusedChange[] = [];
  for await (const batch of inBatches(changes)) {
    const problem = await tryChanges(batch);
    if (problem !== undefined) refused.push(...batch.map((change) => ({ change, problem })));
  }
  for (let before = Infinity; refused.length > 0 && refused.length < before; ) {
    before = refused.length;
    refused = await trySingly(refused, tryChanges);
  }
  if (refused.length < 2 || refused.length > MAX_JOINT_CHANGES) return refused;
  return (await tryChanges(refused.map(({ change }) => change))) === undefined ? [] : refused;
}

async function trySingly(pending: readonly RefusedChange[], tryChanges: TryChanges): Promise<RefusedChange[]> {
  const refused: RefusedChange[] = [];
  for (const { change } of pending) {
    const problem = await tryChanges([change]);
    if (problem !== undefined) refused.push({ change, problem });
  }
  return refused;
}
