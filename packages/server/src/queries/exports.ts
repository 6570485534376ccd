import { type ConfigEntry, type ExportedService, foldName, WILDCARD } from '@lictor/protocol/internal';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { CHAIN_KINDS, configEntriesTable, configEntryKindPrefix, objectsOf } from '../state/tables/config-entries.ts';
import { rowKey } from '../state/tables/keys.ts';
import { CONSUL_SERVICE, meshServiceOf, servicesTable } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';

/** Whether the name of a service fits into a SPIFFE ID, and with the longest peer name and trust domain into a TLS server name. */
export function isMeshName(name: string): boolean {
  return /^(?=.{1,90}$)[\w-]+(?:\.[\w-]+)*$/.test(name);
}

/** The exported services by name, with the wildcard expanded. */
export function findExports(reader: StateReader): readonly ExportedService[] {
  const found = new Map<string, { readonly Service: string; readonly peers: Set<string> }>();
  for (const { name, peers } of readRules(reader)) {
    for (const Service of name === WILDCARD ? allServices(reader) : [name]) {
      const known = found.get(foldName(Service)) ?? { Service, peers: new Set() };
      for (const peer of peers) known.peers.add(peer);
      found.set(foldName(Service), known);
    }
  }
  // The service of the servers is never exported.
  found.delete(CONSUL_SERVICE);
  return [...found.values()]
    .map(({ Service, peers }) => ({ Service, Consumers: { Peers: [...peers].sort() } }))
    .sort((a, b) => (a.Service < b.Service ? -1 : 1));
}

export function exportedTo(exports: readonly ExportedService[], peer: string): readonly string[] {
  return exports.filter(({ Consumers }) => Consumers.Peers.includes(peer)).map(({ Service }) => Service);
}

/**
 * Returns the peers that can reach the service: it is exported to them, or an exported service leads to it by a router, splitter or
 * resolver.
 */
export function findConsumers(reader: StateReader, service: string): readonly string[] {
  const rules = readRules(reader);
  if (rules.length === 0) return [];
  const names = new Set([foldName(service)]);
  for (const name of names) for (const entry of reader.find(configEntriesTable, 'chain-link', name)) names.add(foldName(entry.Name));
  return [...new Set(rules.flatMap(({ name, peers }) => (name === WILDCARD || names.has(foldName(name)) ? peers : [])))].sort();
}

function readRules(reader: StateReader): ReturnType<typeof exportRulesOf> {
  return exportRulesOf(readConfigEntry(reader, 'exported-services', 'default'));
}

/** The names that an `exported-services` entry exports to peers. One may be the wildcard. */
export function exportRulesOf(entry: ConfigEntry | undefined): readonly { readonly name: string; readonly peers: readonly string[] }[] {
  return objectsOf(entry?.Services).flatMap(({ Name, Consumers }) => {
    const peers = objectsOf(Consumers).flatMap(({ Peer }) => (typeof Peer === 'string' && Peer !== '' ? rowKey(Peer) : []));
    return peers.length === 0 ? [] : { name: String(Name), peers };
  });
}

function allServices(reader: StateReader): ReadonlySet<string> {
  const names = new Set<string>();
  for (const row of reader.scan(servicesTable)) names.add(row.Kind === '' ? row.Service : meshServiceOf(row));
  for (const kind of CHAIN_KINDS) for (const entry of reader.scan(configEntriesTable, configEntryKindPrefix(kind))) names.add(entry.Name);
  names.delete('');
  return names;
}
