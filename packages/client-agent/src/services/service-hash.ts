import { goHash } from '@lictor/mesh/internal';
import { type NodeService, nodeService, type SchemaField, type SchemaType, typeOf } from '@lictor/protocol/internal';

const { hashBoolean, hashInteger, hashJson, hashList, hashMap, hashNil, hashString, hashStruct } = goHash;

/** Fields of Consul's Go types that Lictor does not have. Their zero values are part of Consul's hash. */
const OTHER_FIELDS: Readonly<Record<string, Readonly<Record<string, bigint>>>> = {
  AgentService: { ContentHash: hashString('') },
  AgentServiceConnect: { SidecarService: hashNil() },
  Upstream: { CentrallyConfigured: hashBoolean(false) },
};

const hash = hasher(typeOf(nodeService));

/**
 * The hexadecimal content hash of a service with its central configuration, without leading zeros. It equals the hash in Consul 2.x (except
 * for the AI block), so that a proxy that moves between the two sees no change. It covers the fields of the Go client's types.
 */
export function hashService(service: NodeService): string {
  const { Weights: weights } = service;
  return hash({
    ...service,
    Proxy: service.Kind === '' ? null : service.Proxy,
    Weights: { Passing: weights.Passing > 0 ? weights.Passing : 1, Warning: weights.Warning },
    // The agent's own rows have no indexes.
    CreateIndex: 0,
    ModifyIndex: 0,
  }).toString(16);
}

type Hasher = (value: unknown) => bigint;

function hasher(type: SchemaType): Hasher {
  switch (type.kind) {
    case 'string':
      return (value) => hashString((value as string | undefined) ?? '');
    case 'boolean':
      return (value) => hashBoolean(value === true);
    case 'integer':
      return (value) => hashInteger((value as number | undefined) ?? 0);
    case 'nullable':
      return hasher(type.inner);
    case 'list': {
      const item = hasher(type.item);
      return (value) => hashList(((value as readonly unknown[] | undefined) ?? []).map(item));
    }
    case 'record': {
      const item = hasher(type.item);
      return (value) => hashMap(Object.entries(value ?? {}).map(([key, member]) => [key, item(member)] as const));
    }
    case 'object':
      return structHasher(type);
    default:
      return hashJson;
  }
}

function structHasher({ fields, json }: SchemaType & { readonly kind: 'object' }): Hasher {
  const goName = json?.goName ?? '';
  const others = OTHER_FIELDS[goName];
  const hashed = Object.entries(fields)
    .filter(([, field]) => field.isHashed !== false && field.json !== 'never')
    .map(([name, field]) => [name, fieldHasher(field)] as const);
  return (value) => {
    if (value === null) return hashNil();
    const members = hashed.map(([name, hashField]) => [name, hashField((value as Record<string, unknown>)[name])] as const);
    return hashStruct(goName, { ...Object.fromEntries(members), ...others });
  };
}

/**
 * Creates the hasher of a field. Two kinds of field are pointers in Go and hash as nil when they are empty: objects that JSON omits when
 * empty, and optional maps.
 */
function fieldHasher({ type, isOptional, json }: SchemaField): Hasher {
  const hashValue = hasher(type);
  const isPointer = json === 'nonempty' || (typeof json === 'object' && json.agent === 'nonempty');
  if (isPointer) return (value) => (isZero(value) ? hashNil() : hashValue(value));
  return isOptional && type.kind === 'record' ? (value) => (value === undefined ? hashNil() : hashValue(value)) : hashValue;
}

function isZero(value: unknown): boolean {
  return Object.values(value ?? {}).every((member) => member === '' || member === 0 || member === false);
}
