import { foldName } from '@lictor/protocol/internal';
import type { ControllerContext } from '../common/context.ts';
import { type Claimant, Claims } from './claims.ts';
import { EntryKeeper, type EntryOutcome } from './entry-keeper.ts';
import type { EntryName, EntryOwner, EntryWish } from './entry-plan.ts';
import { claimedNameOf, readEntry } from './entry-spec.ts';
import { mayTakeEntry, syncVerdictOf } from './entry-verdict.ts';
import type { EntryResourceKind } from './kinds.ts';
import { failure, isHeld, StatusWriter } from './status.ts';

interface ResourceWish extends EntryWish {
  /** The resource that wants the entry, or else those that wait for its deletion. */
  readonly waiting: readonly Claimant[];
}

/** Keeps the config entries of one kind as their resources describe them. */
export async function followEntryResources(kind: EntryResourceKind, owner: EntryOwner, context: ControllerContext): Promise<void> {
  const resources = context.informers.of(kind);
  await resources.synced;
  const claims = new Claims();
  const status = new StatusWriter(context);

  async function wishFor({ Name }: EntryName): Promise<ResourceWish | undefined> {
    const claimants = claims.of(Name);
    const { holder, leaving } = claimants;
    if (holder === undefined) return { waiting: leaving, mayTake: (author) => author === 'consul-k8s' && leaving.some(isHeld) };
    const { value: entry, problems } = readEntry(kind, holder.resource);
    const held = problems === undefined ? await status.hold(holder) : holder;
    await status.dismissOthers(claimants);
    if (problems === undefined)
      return { waiting: [held], entry, mayTake: (author, isEqual) => mayTakeEntry(held.resource, author, isEqual) };
    // The entry stays as the last valid spec has left it.
    await status.report(holder, failure('ValidationError', ...problems));
    return undefined;
  }

  async function report(_: EntryName, outcome: EntryOutcome, { entry, waiting }: ResourceWish): Promise<void> {
    if (entry === undefined && outcome.state === 'synced') await status.release(waiting);
    else for (const claim of waiting) await status.report(claim, syncVerdictOf(claim.resource, outcome));
  }

  const keeper = new EntryKeeper({ kinds: [kind.entryKind], owner, wishFor, report }, context);
  claims.follow(
    kind,
    resources,
    (resource) => foldName(claimedNameOf(kind, resource)),
    (Name) => keeper.refresh({ Kind: kind.entryKind, Name }),
  );
}
