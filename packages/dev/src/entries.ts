import { InputError, foldName } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { compareLists, type ListChanges } from './changes.ts';
import type { LocatedEntry } from './project.ts';

type EntryApi = Pick<LictorClient['config'], 'apply' | 'delete'>;

/**
 * Changes the agent's config entries from one list to another. Entries that are equal in both are not written, so a change that was made in
 * the UI stays until its file changes.
 * @throws InputError when the agent refuses a step, after the earlier steps were undone
 */
export async function replaceEntries(
  api: EntryApi,
  before: readonly LocatedEntry[],
  after: readonly LocatedEntry[],
): Promise<ListChanges<LocatedEntry>> {
  const changes = compareEntries(before, after);
  const refusal = await applyChanges(api, changes);
  if (refusal === undefined) return changes;
  await applyChanges(api, compareEntries(after, before));
  throw refusal;
}

function compareEntries(before: readonly LocatedEntry[], after: readonly LocatedEntry[]): ListChanges<LocatedEntry> {
  return compareLists(
    before,
    after,
    ({ id }) => id,
    ({ entry }) => entry,
  );
}

/**
 * Writes in one batch, whose order does not matter. A removal may have to precede the batch, as that of a splitter does when its service
 * turns to TCP, or follow it or another removal. The agent knows these rules, so refused steps are repeated while others succeed.
 */
async function applyChanges(api: EntryApi, { added, changed, removed }: ListChanges<LocatedEntry>): Promise<InputError | undefined> {
  const writes = [...added, ...changed];
  let steps = [...(writes.length > 0 ? [() => write(api, writes)] : []), ...removed.map((entry) => () => remove(api, entry))];
  for (;;) {
    const refusals: (InputError | undefined)[] = [];
    for (const step of steps) refusals.push(await step());
    if (!refusals.includes(undefined)) return refusals[0];
    steps = steps.filter((_, position) => refusals[position] !== undefined);
  }
}

async function write(api: EntryApi, writes: readonly LocatedEntry[]): Promise<InputError | undefined> {
  const reason = await refusalOf(api.apply(writes.map(({ entry }) => entry)));
  if (reason === undefined) return undefined;
  // The agent names the entry, or only the service whose chain the batch would break.
  const said = foldName(reason);
  const ofService = writes.filter(({ entry }) => said.includes(`"${foldName(entry.Name)}"`));
  const routing = ofService.find(({ entry }) => entry.Kind !== 'service-defaults');
  const refused = writes.find(({ id }) => said.includes(`${id}: `)) ?? routing ?? ofService[0] ?? writes[0];
  return new InputError(reason, refused?.place);
}

async function remove(api: EntryApi, { id, entry, place }: LocatedEntry): Promise<InputError | undefined> {
  const reason = await refusalOf(api.delete(entry.Kind, entry.Name));
  return reason === undefined ? undefined : new InputError(`${id} cannot be removed: ${reason}`, place);
}

/** Resolves with the agent's reason when it refuses the call. */
export async function refusalOf(call: Promise<unknown>): Promise<string | undefined> {
  try {
    await call;
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return error.body;
  }
}
