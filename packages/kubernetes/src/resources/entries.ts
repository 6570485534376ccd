import { foldName } from '@lictor/protocol/internal';
import type { ControllerContext } from '../common/context.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import { portProtocolsOf } from '../pods/protocols.ts';
import { type Claimant, Claims } from './claims.ts';
import { EntryKeeper, type EntryOutcome } from './entry-keeper.ts';
import type { EntryName, EntryOwner, EntryWish } from './entry-plan.ts';
import { readEntry } from './entry-spec.ts';
import { mayTakeEntry, syncVerdictOf } from './entry-verdict.ts';
import type { EntryResourceKind } from './kinds.ts';
import { holdEntryName, type ResolvedResource, resolveServiceNames } from './service-names.ts';
import { failure, isHeld, StatusWriter } from './status.ts';

interface ResourceWish extends EntryWish {
  /** The resource that wants the entry, or else those that wait for its deletion. */
  readonly waiting: readonly Claimant[];
  readonly notes?: readonly string[];
}

/** Keeps the config entries of one kind as their resources describe them. A service-defaults that names no protocol gets that of its ports. */
export async function followEntryResources(kind: EntryResourceKind, owner: EntryOwner, context: ControllerContext): Promise<void> {
  const resources = context.informers.of(kind);
  const protocols = kind.entryKind === 'service-defaults' ? portProtocolsOf(context) : undefined;
  const names = nameStoreOf(context);
  let isSynced = false;
  const resolved = new Map<string, Pick<ResolvedResource, 'mentioned' | 'needed'>>();
  names.addUser(() => (isSynced ? [...resolved].flatMap(([name, { needed }]) => [name, ...needed]) : undefined));
  await Promise.all([resources.synced, protocols?.complete, names.loaded]);
  isSynced = true;
  const claims = new Claims();
  const status = new StatusWriter(context);

  async function wishFor({ Name }: EntryName): Promise<ResourceWish | undefined> {
    const claimants = claims.of(Name);
    const { holder, leaving } = claimants;
    const Protocol = protocols?.of(Name);
    if (holder === undefined) {
      if (leaving.length === 0) resolved.delete(Name);
      const entry = Protocol === undefined ? undefined : { Kind: kind.entryKind, Name, Protocol };
      return { waiting: leaving, entry, isDefault: true, mayTake: (author) => author === 'consul-k8s' && leaving.some(isHeld) };
    }
    const { resource, notes, mentioned, needed, problems: ofNames } = resolveServiceNames(kind, holder.resource, names.table);
    resolved.set(Name, { mentioned, needed });
    const { value, problems } = readEntry(kind, resource, ofNames);
    const entry = Protocol === undefined || value?.['Protocol'] ? value : { ...value, Protocol };
    const held = problems === undefined ? await status.hold(holder) : holder;
    await status.dismissOthers(claimants);
    if (problems === undefined)
      return { waiting: [held], notes, entry, mayTake: (author, isEqual) => mayTakeEntry(held.resource, author, isEqual) };
    // The entry stays as the last valid spec has left it.
    await status.report(holder, failure('ValidationError', ...problems));
    return undefined;
  }

  async function report(_: EntryName, outcome: EntryOutcome, { isDefault, waiting, notes }: ResourceWish): Promise<void> {
    if (isDefault === true && outcome.state !== 'failed') await status.release(waiting);
    else for (const claim of waiting) await status.report(claim, syncVerdictOf(claim.resource, outcome, notes));
  }

  const keeper = new EntryKeeper({ kinds: [kind.entryKind], owner, wishFor, report }, context);
  protocols?.follow((Name) => keeper.refresh({ Kind: kind.entryKind, Name }));
  names.table.onChange(({ name }) => {
    for (const [Name, { mentioned }] of resolved) if (mentioned.has(name)) keeper.refresh({ Kind: kind.entryKind, Name });
  });
  claims.follow(
    kind,
    resources,
    (resource) => foldName(holdEntryName(kind, resource, names.table)),
    (Name) => keeper.refresh({ Kind: kind.entryKind, Name }),
  );
}
