import { messageOf } from '@lictor/base';
import type { ConfigEntry, ConfigEntryKind } from '@lictor/protocol/internal';
import { ApiError } from '@lictor/sdk';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { ignoreMissing } from '../common/missing.ts';
import { type EntryAuthor, entryKeyOf, type EntryName, type EntryOwner, type DesiredEntry, planEntry } from './entry-plan.ts';

/** The version of an entry that is being read or written. No list has it, so the next one makes the reconciler look again. */
const UNSETTLED = '';

export type EntryOutcome =
  /** The entry is as desired, or none of this cluster's is left. `stored` is what the servers had before any write. */
  | { readonly state: 'synced'; readonly wasWritten: boolean; readonly stored: ConfigEntry | undefined }
  | { readonly state: 'foreign'; readonly author: EntryAuthor; readonly isEqual: boolean }
  /** The entry is invalid, or the servers have refused it or not answered. The reconciler tries again. */
  | { readonly state: 'failed'; readonly message: string };

export interface EntrySource<Desired extends DesiredEntry = DesiredEntry> {
  /** All entries of these kinds that the owner has written are the source's. No two reconcilers may share a kind. */
  readonly kinds: readonly ConfigEntryKind[];
  readonly owner: EntryOwner;
  /** Returns what shall become of an entry, whose name is folded as in `entryKeyOf`. With undefined it is left as it is. */
  desiredEntry(name: EntryName): Desired | undefined | Promise<Desired | undefined>;
  /** Is told the outcome of each attempt, also for entries that it never wanted. When it throws, the attempt is repeated. */
  report(name: EntryName, outcome: EntryOutcome, desired: Desired): void | Promise<void>;
}

export type EntryReconcilerDeps = Pick<ControllerContext, 'servers' | 'clock' | 'random' | 'logger' | 'signal'>;

/**
 * Keeps config entries in the state that a source desires, until the signal aborts. It deletes what the source does not want, so
 * it must be created only when the source knows all desired entries.
 *
 * 1. Every change of an entry at the servers, and every `refresh`, leads to a new attempt. A failed attempt is repeated, so entries that
 *    depend on each other settle in any order.
 * 2. An entry that is as desired is not written, and every write is a compare-and-set.
 * 3. An entry without the owner's meta is touched only when the desired state allows it, or when a person has overwritten one that
 *    this reconciler held.
 */
export class EntryReconciler<Desired extends DesiredEntry = DesiredEntry> {
  readonly #source: EntrySource<Desired>;
  readonly #deps: EntryReconcilerDeps;
  readonly #queue: WorkQueue;
  /** By key, the version of each entry at the last attempt. */
  readonly #versions = new Map<string, string>();
  /** The keys of the wanted entries that have been the owner's. */
  readonly #held = new Set<string>();

  constructor(source: EntrySource<Desired>, deps: EntryReconcilerDeps) {
    this.#source = source;
    this.#deps = deps;
    this.#queue = new WorkQueue((key) => this.#attempt(key), deps);
    for (const kind of source.kinds) void this.#follow(kind);
  }

  /** Call this when the desired state of an entry is new or has changed. */
  refresh(name: EntryName): void {
    this.#queue.add(entryKeyOf(name));
  }

  async #follow(kind: ConfigEntryKind): Promise<void> {
    const { servers } = this.#deps;
    const lists = followServers(`the ${kind} entries`, (options) => servers.config.list(kind, options), this.#deps);
    for await (const entries of lists) {
      // The only entry of the kind `mesh` has no name in JSON.
      const listed = new Map(entries.map((entry) => [entryKeyOf({ Kind: kind, Name: entry.Name ?? kind }), versionOf(entry)]));
      for (const [key, version] of listed) if (this.#versions.get(key) !== version) this.#queue.add(key);
      for (const key of this.#versions.keys()) if (key.startsWith(`${kind}/`) && !listed.has(key)) this.#queue.add(key);
    }
  }

  async #attempt(key: string): Promise<void> {
    const slash = key.indexOf('/');
    const name = { Kind: key.slice(0, slash) as ConfigEntryKind, Name: key.slice(slash + 1) };
    const desired = await this.#source.desiredEntry(name);
    if (desired === undefined) return;
    let outcome: EntryOutcome;
    try {
      outcome = await this.#reconcile(key, name, desired);
    } catch (error) {
      this.#deps.signal.throwIfAborted();
      await this.#source.report(name, { state: 'failed', message: refusalOf(error) }, desired);
      throw error;
    }
    await this.#source.report(name, outcome, desired);
  }

  async #reconcile(key: string, name: EntryName, desired: DesiredEntry): Promise<EntryOutcome> {
    const { servers, logger, signal } = this.#deps;
    const isHeld = desired.entry !== undefined && desired.isDefault !== true;
    if (!isHeld) this.#held.delete(key);
    // Taking an entry back from another cluster could start a fight without an end.
    const effective = this.#held.has(key) ? { ...desired, mayAdopt: (author: EntryAuthor) => author === 'person' } : desired;
    for (;;) {
      this.#versions.set(key, UNSETTLED);
      const stored = await this.#read(name);
      const plan = planEntry(effective, stored, this.#source.owner);
      if (plan.action === 'write' || plan.action === 'delete') {
        const options = { cas: plan.cas, signal };
        const request =
          plan.action === 'write' ? servers.config.set(plan.entry, options) : servers.config.delete(name.Kind, name.Name, options);
        if (!(await request)) continue;
        logger.info(plan.action === 'write' ? 'wrote a config entry' : 'deleted a config entry', { entry: key });
      } else if (stored === undefined) this.#versions.delete(key);
      else this.#versions.set(key, versionOf(stored));

      if (plan.action === 'yield') return { state: 'foreign', author: plan.author, isEqual: plan.isEqual };
      if (isHeld) this.#held.add(key);
      return { state: 'synced', wasWritten: plan.action !== 'none', stored };
    }
  }

  async #read({ Kind, Name }: EntryName): Promise<ConfigEntry | undefined> {
    const { servers, signal } = this.#deps;
    return (await servers.config.get(Kind, Name, { signal }).catch(ignoreMissing))?.value;
  }
}

/** Returns why a request has failed, in the servers' own words if they have answered. */
export function refusalOf(error: unknown): string {
  return error instanceof ApiError ? error.body : messageOf(error);
}

/** The index alone may come again after the restore of a snapshot. */
function versionOf({ ModifyIndex, Hash }: ConfigEntry): string {
  return `${ModifyIndex} ${Hash}`;
}
