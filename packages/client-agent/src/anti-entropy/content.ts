import { isDeepStrictEqual } from 'node:util';
import { canonicalJson, isObject } from '@lictor/base';
import type { HealthCheck, NodeService, RegisterCheck, RegisterService } from '@lictor/protocol/internal';

/** Converts a row to the form of PUT /v1/catalog/register. */
export function toRegisterService(service: NodeService): RegisterService {
  const { LocallyRegisteredAsSidecar: _local, Ports, Tags, TaggedAddresses, Meta, Locality, AI, ...rest } = service;
  const body: RegisterService = {
    ...rest,
    Tags: [...Tags],
    TaggedAddresses: TaggedAddresses === null ? null : { ...TaggedAddresses },
    // Consul's catalog shows null for a service without metadata.
    Meta: Meta === null || Object.keys(Meta).length === 0 ? null : { ...Meta },
    Ports: [...(Ports ?? [])],
    Connect: { ...service.Connect },
    Namespace: '',
    Partition: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
  if (Locality !== undefined) body.Locality = { ...Locality };
  if (AI !== undefined) body.AI = { ...AI };
  return body;
}

export function toRegisterCheck(check: HealthCheck): RegisterCheck {
  const { Definition: _shownOnly, ServiceTags, ...rest } = check;
  return { ...rest, ServiceTags: [...ServiceTags], Namespace: '', Partition: '', CreateIndex: 0, ModifyIndex: 0 };
}

/** True when the catalog has the same registration. Fields that only servers write are ignored. */
export function isSameService(local: NodeService, remote: NodeService): boolean {
  return isDeepStrictEqual(serviceContent(local), serviceContent(remote));
}

export function isSameCheck(local: HealthCheck, remote: HealthCheck): boolean {
  return isDeepStrictEqual(checkContent(local), checkContent(remote));
}

const SERVER_WRITTEN = new Set(['CreateIndex', 'ModifyIndex', 'LocallyRegisteredAsSidecar']);
/** In these maps of the user, a zero or an empty string differs from a missing key. */
const FREE_FORM = new Set(['Meta', 'Config', 'Arguments']);

/** The compared fields of a service. Only catalog rows have the node's name. */
function serviceContent(service: NodeService & { readonly Node?: string }): unknown {
  const { Node: _ofRow, ...rest } = service;
  return content(rest);
}

function checkContent(check: HealthCheck): unknown {
  // The endpoints that show a check add its definition and the tags of its service.
  const { Definition: _shownOnly, ServiceTags: _ofService, ...rest } = check;
  return content(rest);
}

/** Removes null and empty values, because the catalog does not distinguish them from missing ones. */
function content(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(content);
  if (typeof value !== 'object') return value === '' || value === 0 || value === false ? undefined : value;
  if (value === null) return undefined;
  const kept = Object.entries(value)
    .filter(([key]) => !SERVER_WRITTEN.has(key))
    .map(([key, member]) => [key, FREE_FORM.has(key) ? exactContent(member) : content(member)] as const)
    .filter(([, member]) => member !== undefined);
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

function exactContent(map: unknown): string | undefined {
  return isObject(map) && Object.keys(map).length > 0 ? canonicalJson(map) : undefined;
}
