import { isObject } from '@lictor/base';
import { joinProblems } from '@lictor/mesh/internal';
import { type ConfigEntry, WILDCARD } from '@lictor/protocol/internal';
import { CHAIN_KINDS, configEntriesTable, configEntryKey, configEntryKindPrefix, objectsOf } from '../../state/tables/config-entries.ts';
import { foldName } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import { type EntryLookup, findChainProblem, isHttpLike, protocolOf } from './chain.ts';
import type { NameKey } from './name-rule.ts';

/** A proposed write or removal of one entry. `next` is the new entry, undefined for a removal. */
export interface ProposedChange {
  readonly kind: ConfigEntry['Kind'];
  readonly name: string;
  readonly next: ConfigEntry | undefined;
  readonly keyOf: NameKey;
}

const PERMISSIVE = 'permissive';

/**
 * Returns how config entries would conflict after the change, with Consul's message, or undefined when they would not.
 * - Intentions with L7 permissions require a destination whose protocol is http, http2 or grpc.
 * - Permissive mutual TLS must be allowed by the `mesh` entry, unless it is already enabled.
 * - JWT providers that intentions reference must exist.
 * - The discovery chains that contain the entry must compile.
 * - Services exported to peers must not redirect or fail over to another datacenter.
 * - An ingress and a terminating gateway must not share a name.
 */
export function findGraphProblem(reader: StateReader, change: ProposedChange): string | undefined {
  const lookUp = lookUpAfter(reader, change);
  switch (change.kind) {
    case 'proxy-defaults':
      return (
        mutualTlsProblem(reader, change) ??
        firstProblem(chainsOfAll(reader), (service) => findChainProblem(lookUp, service, change.keyOf)) ??
        firstProblem(allIntentions(reader), (entry) => protocolProblem(lookUp, entry))
      );
    case 'service-defaults':
    case 'service-router':
    case 'service-splitter':
    case 'service-resolver': {
      const intentions = lookUp('service-intentions', change.name);
      return (
        mutualTlsProblem(reader, change) ??
        firstProblem(chainsAround(reader, change.name), (service) => findChainProblem(lookUp, service, change.keyOf)) ??
        resolverExportProblem(lookUp, change) ??
        (intentions === undefined ? undefined : protocolProblem(lookUp, intentions))
      );
    }
    case 'service-intentions':
      if (change.next === undefined) return undefined;
      return jwtProblem(reader, change.next) ?? protocolProblem(lookUp, change.next);
    case 'jwt-provider':
      if (change.next !== undefined) return undefined;
      return firstProblem(allIntentions(reader), (entry) => referenceProblem(change.name, entry));
    case 'exported-services':
      return exportsProblem(reader, lookUp, change);
    case 'ingress-gateway':
      return gatewayClash(lookUp, change, 'terminating-gateway');
    case 'terminating-gateway':
      return gatewayClash(lookUp, change, 'ingress-gateway');
    default:
      return undefined;
  }
}

function lookUpAfter(reader: StateReader, change: ProposedChange): EntryLookup {
  const key = configEntryKey(change.kind, change.name);
  return (kind, name) => (configEntryKey(kind, name) === key ? change.next : readEntryByKey(reader, kind, name));
}

/** The service itself and the services whose chains forward to it. */
function chainsAround(reader: StateReader, service: string): ReadonlySet<string> {
  const linked = Array.from(reader.find(configEntriesTable, 'chain-link', foldName(service)), (entry) => entry.Name);
  return new Set([service, ...linked]);
}

export function chainsOfAll(reader: StateReader): ReadonlySet<string> {
  const entries = CHAIN_KINDS.flatMap((kind) => [...reader.scan(configEntriesTable, configEntryKindPrefix(kind))]);
  return new Set(entries.map((entry) => entry.Name));
}

function exportsProblem(reader: StateReader, lookUp: EntryLookup, change: ProposedChange): string | undefined {
  const exports = peerExportsOf(change.next);
  const services = exports.has(WILDCARD) ? chainsOfAll(reader) : exports;
  return firstProblem(services, (service) => findExportProblem(lookUp, service));
}

function resolverExportProblem(lookUp: EntryLookup, change: ProposedChange): string | undefined {
  if (change.kind !== 'service-resolver' || change.next === undefined) return undefined;
  const exports = peerExportsOf(lookUp('exported-services', 'default'));
  return isExported(exports, change.name, change.keyOf) ? findExportProblem(lookUp, change.name) : undefined;
}

function gatewayClash(lookUp: EntryLookup, change: ProposedChange, other: 'ingress-gateway' | 'terminating-gateway'): string | undefined {
  if (change.next === undefined || lookUp(other, change.name) === undefined) return undefined;
  const name = JSON.stringify(change.name);
  return `cannot create a ${JSON.stringify(change.kind)} config entry with name ${name}, a ${JSON.stringify(other)} config entry with that name already exists`;
}

function firstProblem<Item>(items: Iterable<Item>, find: (item: Item) => string | undefined): string | undefined {
  for (const entry of items) {
    const problem = find(entry);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

export function protocolProblem(lookUp: EntryLookup, intentions: ConfigEntry): string | undefined {
  const destination = intentions.Name;
  if (destination === WILDCARD || !hasPermissions(intentions)) return undefined;
  const protocol = protocolOf(lookUp, destination);
  if (isHttpLike(protocol)) return undefined;
  return `service ${JSON.stringify(destination)} has protocol ${JSON.stringify(protocol)}, which is incompatible with L7 intentions permissions`;
}

export function mutualTlsProblem(reader: StateReader, change: ProposedChange): string | undefined {
  if (change.next?.MutualTLSMode !== PERMISSIVE) return undefined;
  if (readEntryByKey(reader, change.kind, change.name)?.MutualTLSMode === PERMISSIVE) return undefined;
  if (readEntryByKey(reader, 'mesh', 'mesh')?.AllowEnablingPermissiveMutualTLS === true) return undefined;
  return 'cannot set MutualTLSMode=permissive because AllowEnablingPermissiveMutualTLS=false in the mesh config entry';
}

function jwtProblem(reader: StateReader, intentions: ConfigEntry): string | undefined {
  const missing = providersOf(intentions).filter((name) => readEntryByKey(reader, 'jwt-provider', name) === undefined);
  if (missing.length === 0) return undefined;
  return joinProblems(missing.map((name) => `Referenced JWT Provider does not exist. Provider Name: ${name}`));
}

function referenceProblem(provider: string, intentions: ConfigEntry): string | undefined {
  if (!providersOf(intentions).includes(provider)) return undefined;
  return `cannot delete jwt provider config entry referenced by an intention. Provider name: ${provider}, intention name: ${intentions.Name}`;
}

export function providersOf(intentions: ConfigEntry): string[] {
  const requirements = [intentions.JWT, ...permissionsOf(intentions).map((permission) => permission.JWT)];
  const names = requirements.flatMap((jwt) => (isObject(jwt) ? objectsOf(jwt.Providers) : [])).map((provider) => String(provider.Name));
  return [...new Set(names)];
}

function hasPermissions(intentions: ConfigEntry): boolean {
  return permissionsOf(intentions).length > 0;
}

function permissionsOf(intentions: ConfigEntry): readonly Readonly<Record<string, unknown>>[] {
  return objectsOf(intentions.Sources).flatMap((source) => objectsOf(source.Permissions));
}

function allIntentions(reader: StateReader): Iterable<ConfigEntry> {
  return reader.scan(configEntriesTable, configEntryKindPrefix('service-intentions'));
}

export function readEntryByKey(reader: StateReader, kind: string, name: string): ConfigEntry | undefined {
  return reader.get(configEntriesTable, configEntryKey(kind, name));
}

/** The services that an `exported-services` entry exports to peers; the wildcard stands for all services. */
function peerExportsOf(entry: ConfigEntry | undefined): ReadonlySet<string> {
  const shared = objectsOf(entry?.Services).filter((service) => objectsOf(service.Consumers).some(({ Peer: peer }) => isText(peer)));
  return new Set(shared.map((service) => String(service.Name)));
}

function isExported(exports: ReadonlySet<string>, service: string, keyOf: NameKey): boolean {
  const key = keyOf(service);
  return exports.has(WILDCARD) || [...exports].some((name) => keyOf(name) === key);
}

/**
 * Returns why a service cannot be exported to peers, with Consul's message. Peers reach only this datacenter, so its resolver must not lead
 * to another one.
 */
export function findExportProblem(lookUp: EntryLookup, service: string, resolverName = service): string | undefined {
  const resolver = lookUp('service-resolver', resolverName);
  const contains = `peer exported service ${JSON.stringify(service)} contains`;
  if (isObject(resolver?.Redirect)) {
    if (isText(resolver.Redirect.Datacenter)) return `${contains} cross-datacenter resolver redirect`;
    if (isText(resolver.Redirect.Peer)) return `${contains} cross-peer resolver redirect`;
  }
  const failovers = isObject(resolver?.Failover) ? Object.values(resolver.Failover).filter(isObject) : [];
  const leaves = failovers.some(({ Datacenters: datacenters, Targets: targets }) => {
    const hasDatacenters = Array.isArray(datacenters) && datacenters.length > 0;
    return hasDatacenters || objectsOf(targets).some(({ Datacenter: datacenter }) => isText(datacenter));
  });
  return leaves ? `${contains} cross-datacenter failover` : undefined;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value !== '';
}
