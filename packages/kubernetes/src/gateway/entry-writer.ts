import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '@lictor/base';
import type { ConfigEntryKind } from '@lictor/protocol/internal';
import { EntryReconciler, type EntryReconcilerDeps, type EntryOutcome } from '../resources/entry-reconciler.ts';
import { entryKeyOf, type EntryName, type EntryOwner, type DesiredEntry } from '../resources/entry-plan.ts';
import { type GatewayEntry, NO_BACKEND, type WantedEntry } from './entries.ts';

const KINDS: readonly ConfigEntryKind[] = ['api-gateway', 'http-route', 'tcp-route', 'inline-certificate'];

/**
 * Writes the entries of plans in an order in which no gateway loses a listener or a route on the way.
 *
 * 1. An entry is written after those that it needs.
 * 2. An entry that others could need is deleted after all wanted ones are written. Gateways and routes are deleted at once.
 */
export class EntryWriter {
  readonly #owner: EntryOwner;
  readonly #deps: EntryReconcilerDeps;
  readonly #onOutcome: () => void;
  #reconcilers: { readonly own: EntryReconciler; readonly shared: EntryReconciler } | undefined;
  #wanted: ReadonlyMap<string, WantedEntry> = new Map();
  readonly #attempts = new Map<string, { readonly entry: unknown; readonly outcome: EntryOutcome }>();
  /** The entries that wait for others. Each outcome leads to a new plan, with which they are tried again. */
  readonly #deferred = new Map<string, EntryName>();

  constructor(owner: EntryOwner, deps: EntryReconcilerDeps, onOutcome: () => void) {
    this.#owner = owner;
    this.#deps = deps;
    this.#onOutcome = onOutcome;
  }

  /** Makes these the only entries of the Gateway API. Nothing is written or deleted before the first call. */
  *want(entries: ReadonlyMap<string, WantedEntry>): Steps {
    const before = this.#wanted;
    this.#wanted = entries;
    const { own, shared } = (this.#reconcilers ??= this.#createReconcilers());
    const due = [...this.#deferred.values(), ...[...before].filter(([key]) => !entries.has(key)).map(([, { entry }]) => entry)];
    this.#deferred.clear();
    for (const [key, { entry }] of entries) {
      if (!isDeepStrictEqual(entry, before.get(key)?.entry)) due.push(entry);
      yield;
    }
    for (const name of due) (KINDS.includes(name.Kind) ? own : shared).refresh(name);
  }

  outcomeOf(entry: GatewayEntry): EntryOutcome | undefined {
    const attempt = this.#attempts.get(entryKeyOf(entry));
    return isDeepStrictEqual(attempt?.entry, entry) ? attempt?.outcome : undefined;
  }

  #createReconcilers(): { own: EntryReconciler; shared: EntryReconciler } {
    const report = (name: EntryName, outcome: EntryOutcome, { entry }: DesiredEntry): void => this.#record(name, entry, outcome);
    const desiredEntry = (name: EntryName): DesiredEntry | undefined => this.#desiredEntry(name);
    // The custom resources' reconcilers delete every entry of their kinds that no resource stands for, so these have another owner.
    const owner = { ...this.#owner, clusterId: `${this.#owner.clusterId}/gateways` };
    const desiredSharedEntry = (name: EntryName): DesiredEntry | undefined =>
      name.Kind !== NO_BACKEND.Kind || name.Name === NO_BACKEND.Name ? desiredEntry(name) : undefined;
    return {
      own: new EntryReconciler({ kinds: KINDS, owner: this.#owner, desiredEntry, report }, this.#deps),
      shared: new EntryReconciler(
        { kinds: [NO_BACKEND.Kind, 'service-router'], owner, desiredEntry: desiredSharedEntry, report },
        this.#deps,
      ),
    };
  }

  #desiredEntry(name: EntryName): DesiredEntry | undefined {
    const key = entryKeyOf(name);
    const wanted = this.#wanted.get(key);
    const couldBeNeeded = name.Kind === 'inline-certificate' || name.Kind === NO_BACKEND.Kind;
    const awaited = wanted?.needs ?? (couldBeNeeded ? [...this.#wanted.values()].map(({ entry }) => entry) : []);
    if (awaited.every((entry) => (this.outcomeOf(entry)?.state ?? 'failed') !== 'failed')) return { entry: wanted?.entry };
    this.#deferred.set(key, name);
    return undefined;
  }

  #record(name: EntryName, entry: unknown, outcome: EntryOutcome): void {
    // What was stored before is of no use here, and may be a private key.
    const attempt = { entry, outcome: outcome.state === 'synced' ? { ...outcome, wasWritten: false, stored: undefined } : outcome };
    const key = entryKeyOf(name);
    if (entry === undefined) this.#attempts.delete(key);
    else if (!isDeepStrictEqual(this.#attempts.get(key), attempt)) {
      this.#attempts.set(key, attempt);
      this.#onOutcome();
    }
  }
}
