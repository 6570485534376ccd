import type { DescField, DescMessage } from '@bufbuild/protobuf';
import { isObject } from '@lictor/base';
import { protoRegistry } from './registry.ts';

type JsonObject = Readonly<Record<string, unknown>>;

const TYPED_STRUCT = 'type.googleapis.com/xds.type.v3.TypedStruct';

/**
 * Wraps each `Any` of a type that Lictor has no descriptor for, such as a filter of Envoy's contrib build, in a `TypedStruct`. Its JSON then
 * travels as it is, and Envoy reads it by its own descriptors. Whatever does not fit `schema` is left for the parser to report.
 */
export function wrapUnknownTypes(schema: DescMessage, json: unknown): unknown {
  if (!isObject(json)) return json;
  if (schema.typeName === 'google.protobuf.Any') return wrapAny(json);
  // A `Struct` holds the user's own data, in which `@type` means nothing.
  if (schema.typeName.startsWith('google.protobuf.')) return json;
  return mapValues(json, (value, key) => {
    const field = schema.fields.find(({ name, jsonName }) => key === name || key === jsonName);
    return field === undefined ? value : wrapField(field, value);
  });
}

function wrapAny(json: JsonObject): unknown {
  const { '@type': type_url, ...value } = json;
  if (typeof type_url !== 'string' || type_url === '') return json;
  const schema = protoRegistry.getMessage(type_url.slice(type_url.lastIndexOf('/') + 1));
  if (schema === undefined) return { '@type': TYPED_STRUCT, type_url, value };
  return { '@type': type_url, ...(wrapUnknownTypes(schema, value) as JsonObject) };
}

function wrapField({ message, fieldKind }: DescField, value: unknown): unknown {
  if (message === undefined) return value;
  const wrap = (item: unknown): unknown => wrapUnknownTypes(message, item);
  if (fieldKind === 'list') return Array.isArray(value) ? value.map(wrap) : value;
  if (fieldKind === 'map') return isObject(value) ? mapValues(value, wrap) : value;
  return wrap(value);
}

function mapValues(json: JsonObject, edit: (value: unknown, key: string) => unknown): JsonObject {
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [key, edit(value, key)]));
}
