import type { ConfigEntryLookup } from '@lictor/mesh/internal';
import { type ConfigEntry, type ConfigEntryKind, foldName } from '@lictor/protocol/internal';
import { chainsOfAll, protocolProblem, providersOf } from '../fsm/config-entries/graph.ts';
import { chainLinksOf, configEntriesTable, configEntryKindPrefix, configEntryName } from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';
import { chainOrProblem, type EntryChange, EntryRules, lookUpAfter, servicesBehindTcp } from './entry-rules.ts';

/** The folded names of the services whose rules a change can affect. */
export type ChangeScope = ReadonlySet<string> | 'all';

export interface EntryConflict {
  /** The rule that the change breaks, in Consul's words. */
  readonly problem: string;
  /**
   * The stored entries that conflict with the change, in an order in which they can be deleted. Empty when the changed entries are at fault
   * themselves.
   */
  readonly blockers: readonly ConfigEntry[];
}

/**
 * The kinds in the order of their dependencies. An entry can depend on entries of earlier kinds, and on entries of its own kind that it
 * refers to.
 */
const DEPENDENT_KINDS = ['service-resolver', 'service-splitter', 'service-router', 'service-intentions'] as const;
const CHAIN_KINDS: readonly ConfigEntryKind[] = [
  'proxy-defaults',
  'service-defaults',
  'service-resolver',
  'service-splitter',
  'service-router',
];
/** The kinds on which the rules of any service can depend. */
const SHARED_KINDS: readonly ConfigEntryKind[] = ['proxy-defaults', 'exported-services', 'ingress-gateway', 'jwt-provider'];

/**
 * Checks changes against the other entries, as they would be after all of them. A problem that exists already is left out, because earlier
 * versions have accepted some, and they have to be repaired step by step.
 */
export function findEntryConflict(
  reader: StateReader,
  changes: readonly EntryChange[],
  datacenter: string,
  mayExport = true,
): EntryConflict | undefined {
  const conflict = findChainConflict(reader, changes, datacenter);
  if (conflict !== undefined) return conflict;
  const [before, after] = [new EntryRules(reader, datacenter), new EntryRules(reader, datacenter, changes)];
  for (const service of new Set([...servicesAround(reader, changes), ...changes.flatMap((change) => servicesNamedBy(change, reader))])) {
    const problem =
      after.problemsOf(service).find((each) => !before.problemsOf(service).includes(each)) ??
      after.findNewTarget(service, before, mayExport);
    if (problem !== undefined) return { problem, blockers: [] };
  }
  return undefined;
}

/** Whether a change takes part in a rule of `findEntryConflict` that the state machine does not check again. */
export function isCheckedByLeader({ kind, next }: EntryChange): boolean {
  if (kind === 'service-intentions') return next !== undefined && providersOf(next).length > 0;
  return CHAIN_KINDS.includes(kind) || SHARED_KINDS.includes(kind);
}

/**
 * Returns a scope such that changes with disjoint scopes cannot break a rule together. It includes the targets of new links, which another
 * change cannot find in the state yet.
 */
export function scopeOf(reader: StateReader, changes: readonly EntryChange[]): ChangeScope {
  if (changes.some(({ kind }) => SHARED_KINDS.includes(kind))) return 'all';
  const linked = changes.flatMap(({ next }) => (next === undefined ? [] : chainLinksOf(next)));
  return new Set([...servicesAround(reader, changes), ...linked].map(foldName));
}

/** Returns the services that a change concerns although it leaves their chains as they are. */
function servicesNamedBy({ kind, name, next }: EntryChange, reader: StateReader): readonly string[] {
  if (kind === 'exported-services' || kind === 'jwt-provider') return allServices(reader);
  return kind === 'service-intentions' ? [name] : servicesBehindTcp(next);
}

/**
 * Checks replicated changes against the chains, and against this datacenter's exports, which the primary does not know. The other rules are
 * left out, because the primary may run an earlier version.
 */
export function findReplicaProblem(reader: StateReader, changes: readonly EntryChange[], datacenter: string): string | undefined {
  const [before, after] = [new EntryRules(reader, datacenter), new EntryRules(reader, datacenter, changes)];
  const newTargets = servicesAround(reader, changes).flatMap((service) => after.findNewTarget(service, before, true) ?? []);
  return findChainConflict(reader, changes, datacenter)?.problem ?? newTargets[0];
}

function findChainConflict(reader: StateReader, changes: readonly EntryChange[], datacenter: string): EntryConflict | undefined {
  const [before, after] = [lookUpAfter(reader, []), lookUpAfter(reader, changes)];
  const changed = new Set(changes.map(({ kind, name }) => configEntryName(kind, name)));
  const broken = servicesAround(reader, changes).filter(
    (service) => chainProblemOf(service, after, datacenter) !== undefined && chainProblemOf(service, before, datacenter) === undefined,
  );
  const [first] = broken;
  if (first === undefined) return undefined;
  const incompatible = findIncompatible(inDependencyOrder(broken, after), after, datacenter);
  const isOwnFault = incompatible.some(({ Kind, Name }) => changed.has(configEntryName(Kind, Name)));
  return { problem: chainProblemOf(first, after, datacenter) ?? '', blockers: isOwnFault ? [] : incompatible.toReversed() };
}

export function chainProblemOf(service: string, lookUp: ConfigEntryLookup, datacenter: string): string | undefined {
  const chain = chainOrProblem(service, lookUp, datacenter);
  if (typeof chain === 'string') return chain;
  const intentions = lookUp('service-intentions', service);
  return intentions && protocolProblem(lookUp, intentions);
}

/** Returns the changed services, and all services whose chains lead to one of them directly or indirectly. */
function servicesAround(reader: StateReader, changes: readonly EntryChange[]): readonly string[] {
  const names = changes
    .filter(({ kind }) => CHAIN_KINDS.includes(kind))
    .flatMap(({ kind, name }) => (kind === 'proxy-defaults' ? allServices(reader) : [name]));
  const services = new Map(names.map((name) => [foldName(name), name]));
  // A map's iterator also visits the keys that are added during the loop, so this follows links transitively.
  for (const key of services.keys())
    for (const { Name } of reader.find(configEntriesTable, 'chain-link', key)) services.set(foldName(Name), Name);
  return [...services.values()];
}

/** The services that have intentions, or an entry of a discovery chain. */
export function allServices(reader: StateReader): readonly string[] {
  return [
    ...chainsOfAll(reader),
    ...Array.from(reader.scan(configEntriesTable, configEntryKindPrefix('service-intentions')), ({ Name }) => Name),
  ];
}

/** The entries of the services, each after those that it depends on. */
function inDependencyOrder(services: readonly string[], lookUp: ConfigEntryLookup): readonly ConfigEntry[] {
  return DEPENDENT_KINDS.flatMap((kind) => {
    const waiting = new Set(services.map(foldName));
    const visit = (service: string): ConfigEntry[] => {
      const entry = waiting.delete(foldName(service)) ? lookUp(kind, service) : undefined;
      return entry === undefined ? [] : [...chainLinksOf(entry).flatMap(visit), entry];
    };
    return services.flatMap(visit);
  });
}

/**
 * Finds the entries that break a chain. It starts without any of them, adds them one by one, and returns those with which the chain does
 * not compile.
 */
function findIncompatible(entries: readonly ConfigEntry[], lookUp: ConfigEntryLookup, datacenter: string): readonly ConfigEntry[] {
  const absent = new Set(entries);
  const present: ConfigEntryLookup = (kind, name) => {
    const entry = lookUp(kind, name);
    return entry !== undefined && absent.has(entry) ? undefined : entry;
  };
  for (const entry of entries) {
    absent.delete(entry);
    if (chainProblemOf(entry.Name, present, datacenter) !== undefined) absent.add(entry);
  }
  return entries.filter((entry) => absent.has(entry));
}
