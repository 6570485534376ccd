import { isObject } from '@lictor/base';
import { type GatewayService, WILDCARD } from '@lictor/protocol/internal';
import { protocolOf } from '../fsm/config-entries/chain.ts';
import { readEntryByKey } from '../fsm/config-entries/graph.ts';
import {
  configEntriesTable,
  configEntryKindPrefix,
  type ConfiguredGatewayService,
  type GatewayEntry,
  type GatewayKind,
  gatewayLink,
  gatewayServicesOf,
  isGateway,
} from '../state/tables/config-entries.ts';
import { foldName } from '../state/tables/keys.ts';
import { CONSUL_SERVICE, servicesTable } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';

/**
 * The services that the ingress and terminating gateway entries of that name expose, by service, then port. They are computed from the
 * config entries and the catalog for each query, so there is no copy that could become outdated.
 */
export function findGatewayServices(reader: StateReader, gateway: string): readonly GatewayService[] {
  const links: GatewayService[] = [];
  for (const entry of reader.find(configEntriesTable, 'gateway', foldName(gateway))) {
    if (isGateway(entry)) links.push(...linksOf(reader, entry));
  }
  return links.sort((a, b) => compare(a.Service.Name, b.Service.Name) || (a.Port ?? 0) - (b.Port ?? 0));
}

/** The sorted names of gateways of a kind that expose `service`. */
export function findGatewaysOf(reader: StateReader, kind: GatewayKind, service: string): readonly string[] {
  const gateways = new Set<string>();
  for (const entry of reader.find(configEntriesTable, 'gateway-link', gatewayLink(kind, service))) gateways.add(entry.Name);
  const wildcards = [...reader.find(configEntriesTable, 'gateway-link', gatewayLink(kind, WILDCARD))];
  if (wildcards.length > 0 && isCovered(reader, kind, service)) for (const entry of wildcards) gateways.add(entry.Name);
  return [...gateways].sort();
}

function linksOf(reader: StateReader, entry: GatewayEntry): readonly GatewayService[] {
  const configured = gatewayServicesOf(entry);
  // The settings of a service that the entry lists for that port take precedence over those of the wildcard.
  const named = new Set(configured.map((item) => linkKey(item.Name, item)));
  return configured.flatMap((item) => {
    if (item.Name !== WILDCARD) return [toLink(reader, entry, item, item.Name)];
    const covered = candidates(reader, entry.Kind).filter((name) => !named.has(linkKey(name, item)) && isCovered(reader, entry.Kind, name));
    return covered
      .filter((name) => hasListenerProtocol(reader, item, name))
      .map((name) => ({ ...toLink(reader, entry, item, name), FromWildcard: true as const }));
  });
}

function linkKey(service: string, { listener }: ConfiguredGatewayService): string {
  return `${foldName(service)}:${Number(listener?.Port ?? 0)}`;
}

/** Service names that a wildcard can match. Names that differ only by case are listed once. */
function candidates(reader: StateReader, kind: GatewayKind): readonly string[] {
  const names = new Map<string, string>();
  const add = (name: string): void => {
    if (!names.has(foldName(name))) names.set(foldName(name), name);
  };
  for (const row of reader.scan(servicesTable)) if (row.Kind === '' && row.Service !== CONSUL_SERVICE) add(row.Service);
  if (kind === 'terminating-gateway') {
    for (const entry of reader.scan(configEntriesTable, configEntryKindPrefix('service-defaults'))) {
      if (isObject(entry.Destination)) add(entry.Name);
    }
  }
  return [...names.values()];
}

/** Whether a wildcard covers the service: for ingress gateways, services in the mesh; for terminating gateways, services outside of it. */
function isCovered(reader: StateReader, kind: GatewayKind, service: string): boolean {
  if (service === CONSUL_SERVICE) return false;
  const typical = [...reader.find(servicesTable, 'service', foldName(service))].filter((row) => row.Kind === '');
  if (kind === 'terminating-gateway') return typical.some((row) => !row.Connect.Native) || isDestination(reader, service);
  return typical.length > 0 && !isEmpty(reader.find(servicesTable, 'connect', foldName(service)));
}

/** The wildcard of a listener covers only services with the listener's protocol. */
function hasListenerProtocol(reader: StateReader, { listener }: ConfiguredGatewayService, service: string): boolean {
  return listener === undefined || listener.Protocol === protocolOf((kind, name) => readEntryByKey(reader, kind, name), service);
}

function toLink(reader: StateReader, entry: GatewayEntry, { fields, listener }: ConfiguredGatewayService, service: string): GatewayService {
  const common = { Gateway: { Name: entry.Name }, Service: { Name: service } };
  const { CreateIndex, ModifyIndex } = entry;
  if (listener !== undefined) {
    const hosts = Array.isArray(fields.Hosts) ? fields.Hosts.filter((host) => typeof host === 'string') : [];
    return {
      ...common,
      GatewayKind: 'ingress-gateway',
      Port: Number(listener.Port),
      ...text('Protocol', listener),
      ...(hosts.length === 0 ? {} : { Hosts: hosts }),
      CreateIndex,
      ModifyIndex,
    };
  }
  return {
    ...common,
    GatewayKind: 'terminating-gateway',
    ...text('CAFile', fields),
    ...text('CertFile', fields),
    ...text('KeyFile', fields),
    ...text('SNI', fields),
    ...serviceKind(reader, service),
    ...(fields.DisableAutoHostRewrite === true ? {} : { AutoHostRewrite: true }),
    CreateIndex,
    ModifyIndex,
  };
}

function serviceKind(reader: StateReader, service: string): Pick<GatewayService, 'ServiceKind'> {
  if (!isEmpty(reader.find(servicesTable, 'service', foldName(service)))) return { ServiceKind: 'service' };
  return isDestination(reader, service) ? { ServiceKind: 'destination' } : {};
}

function isDestination(reader: StateReader, service: string): boolean {
  return isObject(readEntryByKey(reader, 'service-defaults', service)?.Destination);
}

function text<Field extends string>(field: Field, source: Readonly<Record<string, unknown>>): { readonly [F in Field]?: string } {
  const value = source[field];
  return typeof value === 'string' && value !== '' ? ({ [field]: value } as { readonly [F in Field]: string }) : {};
}

function isEmpty(rows: Iterable<unknown>): boolean {
  for (const _row of rows) return false;
  return true;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
