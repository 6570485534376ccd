import { isObject } from '@lictor/base';
import { type ConfigEntry, configEntry } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, foldName, keyPrefix } from './keys.ts';

/** Config entries by (kind, name). Intentions are stored as entries of kind `service-intentions`, as in Consul. */
export const configEntriesTable: Table<ConfigEntry> = {
  name: 'config-entries',
  schema: configEntry,
  key: (row) => configEntryKey(row.Kind, row.Name),
  indexes: {
    /** By kind and folded name, as services are compared: entries of `İx` and `ix` are about one service. */
    name: (row) => [configEntryName(row.Kind, row.Name)],
    /** Intentions by the sources that they name, for matches by source. */
    'intention-source': (row) => sourcesOf(row).map((source) => foldName(source.Name)),
    /** Routers, splitters and resolvers by the services that they forward to. */
    'chain-link': (row) => chainLinksOf(row).map(foldName),
    /** Ingress and terminating gateways by name: a query for a gateway does not wake for entries of other kinds. */
    gateway: (row) => (isGateway(row) ? [foldName(row.Name)] : []),
    /** Ingress and terminating gateways by the services that they expose, `*` included. */
    'gateway-link': (row) =>
      isGateway(row) ? [...new Set(gatewayServicesOf(row).map((service) => gatewayLink(row.Kind, service.Name)))] : [],
    /** Intentions by the ids that the deprecated intention API assigned. */
    'intention-id': (row) => sourcesOf(row).flatMap((source) => (source.LegacyID === '' ? [] : [foldName(source.LegacyID)])),
  },
};

export function configEntryKey(kind: string, name: string): string {
  return compositeKey(kind, name);
}

/** The key of an entry in the index `name`. */
export function configEntryName(kind: string, name: string): string {
  return keyPrefix(kind) + foldName(name);
}

/** The primary-key prefix of all entries of one kind. */
export function configEntryKindPrefix(kind: string): string {
  return keyPrefix(kind);
}

/** The key in the index `gateway-link` for gateways of `kind` that expose `service`. */
export function gatewayLink(kind: GatewayKind, service: string): string {
  return keyPrefix(kind) + foldName(service);
}

export type GatewayKind = 'ingress-gateway' | 'terminating-gateway';
export type GatewayEntry = ConfigEntry & { readonly Kind: GatewayKind };

export function isGateway(entry: ConfigEntry): entry is GatewayEntry {
  return entry.Kind === 'ingress-gateway' || entry.Kind === 'terminating-gateway';
}

/** One service of a gateway's entry. Ingress gateways expose it through `listener`. */
export interface ConfiguredGatewayService {
  readonly Name: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly listener: Readonly<Record<string, unknown>> | undefined;
}

export function gatewayServicesOf(entry: GatewayEntry): readonly ConfiguredGatewayService[] {
  if (entry.Kind === 'terminating-gateway') {
    return objectsOf(entry.Services).map((fields) => ({ Name: textOf(fields.Name), fields, listener: undefined }));
  }
  return objectsOf(entry.Listeners).flatMap((listener) =>
    objectsOf(listener.Services).map((fields) => ({ Name: textOf(fields.Name), fields, listener })),
  );
}

function sourcesOf(entry: ConfigEntry): readonly { readonly Name: string; readonly LegacyID: string }[] {
  if (entry.Kind !== 'service-intentions') return [];
  return objectsOf(entry.Sources).map((source) => ({ Name: textOf(source.Name), LegacyID: textOf(source.LegacyID) }));
}

/** The kinds of entries that make up a discovery chain. */
export const CHAIN_KINDS = ['service-router', 'service-splitter', 'service-resolver'] as const;

/** The services that a router, splitter or resolver forwards to. */
export function chainLinksOf(entry: ConfigEntry): readonly string[] {
  switch (entry.Kind) {
    case 'service-router':
      return namesOf(destinationsOf(entry));
    case 'service-splitter':
      return namesOf(objectsOf(entry.Splits));
    case 'service-resolver': {
      const failovers = isObject(entry.Failover) ? Object.values(entry.Failover).filter(isObject) : [];
      return namesOf([entry.Redirect, ...failovers, ...failovers.flatMap((failover) => objectsOf(failover.Targets))]);
    }
    default:
      return [];
  }
}

/** Returns the destination of each route of a router, and those of its splits. */
export function destinationsOf(router: ConfigEntry): readonly Readonly<Record<string, unknown>>[] {
  return objectsOf(router.Routes).flatMap(({ Destination }) =>
    isObject(Destination) ? [Destination, ...objectsOf(Destination.Splits)] : {},
  );
}

function namesOf(places: readonly unknown[]): readonly string[] {
  const names = places.map((place) => (isObject(place) ? textOf(place.Service) : ''));
  return [...new Set(names.filter((name) => name !== ''))];
}

/** Returns the objects in a list field of an entry, or none when the field is not a list. */
export function objectsOf(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? value.filter(isObject) : [];
}

/** Returns a text field of an entry, or the empty string when the field is not a text. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
