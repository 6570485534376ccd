import { ChainError, compileChain, type ConfigEntryLookup } from '@lictor/mesh/internal';
import { type ConfigEntry, type ConfigEntryKind, foldName } from '@lictor/protocol/internal';
import { chainsOfAll, protocolProblem } from '../fsm/config-entries/graph.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { chainLinksOf, configEntriesTable, configEntryKindPrefix, configEntryName } from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';

/** The write of a config entry, or its removal when `next` is undefined. */
export interface EntryChange {
  readonly kind: ConfigEntryKind;
  readonly name: string;
  readonly next: ConfigEntry | undefined;
}

export interface ChainConflict {
  /** Why a chain does not compile, in Consul's words. */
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

/**
 * Compiles every chain that the changes affect, as it would be after all of them. A chain that does not compile now is left out, because
 * earlier versions have accepted some, and they have to be repaired step by step.
 */
export function findChainConflict(reader: StateReader, changes: readonly EntryChange[], datacenter: string): ChainConflict | undefined {
  const changed = new Map(changes.map(({ kind, name, next }) => [configEntryName(kind, name), next]));
  const before: ConfigEntryLookup = (kind, name) => readConfigEntry(reader, kind, name);
  const after: ConfigEntryLookup = (kind, name) =>
    changed.has(configEntryName(kind, name)) ? changed.get(configEntryName(kind, name)) : before(kind, name);
  const broken = servicesAround(reader, changes).filter(
    (service) => problemOf(service, after, datacenter) !== undefined && problemOf(service, before, datacenter) === undefined,
  );
  const [first] = broken;
  if (first === undefined) return undefined;
  const incompatible = findIncompatible(inDependencyOrder(broken, after), after, datacenter);
  const isOwnFault = incompatible.some(({ Kind, Name }) => changed.has(configEntryName(Kind, Name)));
  return { problem: problemOf(first, after, datacenter) ?? '', blockers: isOwnFault ? [] : incompatible.toReversed() };
}

function problemOf(service: string, lookUp: ConfigEntryLookup, datacenter: string): string | undefined {
  try {
    compileChain({ service, datacenter, trustDomain: '', lookUp });
  } catch (error) {
    if (error instanceof ChainError) return error.message;
    throw error;
  }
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

function allServices(reader: StateReader): readonly string[] {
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
    if (problemOf(entry.Name, present, datacenter) !== undefined) absent.add(entry);
  }
  return entries.filter((entry) => absent.has(entry));
}
