import { isObject } from '@lictor/base';
import { foldName } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { digestOf } from '../changes.ts';
import type { CatalogCheck, CatalogNode, CatalogService } from './nodes.ts';

// This file finds and makes the requests that give a node of a catalog the content that it should have.

/** Servers assign the tagged addresses with this prefix, such as virtual IPs. */
const RESERVED_TAG_PREFIX = 'consul-';
/** The content of these fields is the user's, and stays as it is. */
const USER_MAPS: ReadonlySet<string> = new Set(['Meta', 'Config', 'Arguments']);

export type Request =
  | { readonly action: 'register'; readonly part: string; readonly digest: string; readonly body: object }
  | { readonly action: 'deregister'; readonly body: object };

/**
 * The digests of what was last registered on one node, by the ID of the service, or by the empty text for the node itself. The catalog's
 * content cannot be compared instead, because each version fills in other defaults.
 */
export type Registered = Map<string, string>;

/**
 * Returns the requests that turn `present` into `wanted`. An instance never looks healthier than it is in between: the node's checks come
 * first, each service comes together with its checks, and removals come last.
 */
export function findRequests(wanted: CatalogNode, present: CatalogNode | undefined, registered: ReadonlyMap<string, string>): Request[] {
  const { ID, Node, Address, TaggedAddresses, Meta: NodeMeta } = wanted;
  const node = { ID, Node, Address, TaggedAddresses, NodeMeta };
  const services = new Set(present?.Services.map((service) => service.ID));
  const statuses = new Map(present?.Checks.map(({ CheckID, Status }) => [CheckID, Status]));
  const checks = Map.groupBy(wanted.Checks, ({ ServiceID }) => foldName(ServiceID));

  const registrations = [undefined, ...wanted.Services].flatMap((service): Request[] => {
    const part = service?.ID ?? '';
    const Checks = (checks.get(foldName(part)) ?? []).map((check) => writableCheck({ ...check, ServiceID: part }, Node));
    const body = { ...node, Checks, Service: service && writableService(service) };
    const digest = digestOf(body);
    const exists = service === undefined ? present !== undefined : services.has(part);
    const isCurrent = exists && registered.get(part) === digest && Checks.every(({ CheckID, Status }) => statuses.get(CheckID) === Status);
    return isCurrent ? [] : [{ action: 'register', part, digest, body }];
  });
  // Catalogs ignore the case of IDs, so removing a former spelling would remove what has just been registered.
  const wantedServices = new Set(wanted.Services.map((service) => foldName(service.ID)));
  const wantedChecks = new Set(wanted.Checks.map(({ CheckID }) => foldName(CheckID)));
  const goneServices = new Set(services.values().filter((id) => !wantedServices.has(foldName(id))));
  const goneChecks =
    present?.Checks.filter(({ CheckID, ServiceID }) => !wantedChecks.has(foldName(CheckID)) && !goneServices.has(ServiceID)) ?? [];
  return [
    ...registrations,
    ...Array.from(goneServices, (ServiceID) => ({ action: 'deregister', body: { Node, ServiceID } }) as const),
    ...goneChecks.map(({ CheckID }) => ({ action: 'deregister', body: { Node, CheckID } }) as const),
  ];
}

/** Makes the requests of one node in their order. A service that is refused does not hold up the others. @throws the first error */
export async function makeRequests({ http }: LictorClient, requests: readonly Request[], registered: Registered): Promise<void> {
  const errors: unknown[] = [];
  for (const request of requests) {
    const part = request.action === 'register' ? request.part : undefined;
    try {
      if (part !== undefined) registered.delete(part);
      await http.write('PUT', `/v1/catalog/${request.action}`, request.body);
      if (request.action === 'register') registered.set(request.part, request.digest);
    } catch (error) {
      if (part === '' || !(error instanceof ApiError)) throw error;
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}

/** Leaves out what a cluster has added: indexes, virtual IPs, and the upstreams that its config entries imply. */
function writableService({ CreateIndex: _created, ModifyIndex: _modified, ...service }: CatalogService): unknown {
  const addresses = Object.entries(service.TaggedAddresses ?? {}).filter(([tag]) => !tag.startsWith(RESERVED_TAG_PREFIX));
  const Upstreams = service.Proxy?.Upstreams?.filter(({ CentrallyConfigured }) => CentrallyConfigured !== true);
  return withoutUnset({ ...service, TaggedAddresses: Object.fromEntries(addresses), Proxy: { ...service.Proxy, Upstreams } });
}

/** Consul refuses the fields of later versions, even when they are empty. */
function withoutUnset(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUnset);
  if (!isObject(value)) return value;
  const members = Object.entries(value).map(([key, member]) => [key, USER_MAPS.has(key) ? member : withoutUnset(member)] as const);
  return Object.fromEntries(members.filter(([, member]) => (isObject(member) ? Object.keys(member).length > 0 : Boolean(member))));
}

function writableCheck({ CreateIndex: _created, ModifyIndex: _modified, ...check }: CatalogCheck, Node: string): CatalogCheck {
  return { ...check, Node };
}
