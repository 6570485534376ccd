import { type DescMessage, fromBinary, fromJson, type JsonValue, toBinary, toJson } from '@bufbuild/protobuf';
import type { Messages, TypedMessage } from './generated/messages.ts';
import { protoRegistry as registry } from './registry.ts';

export type MessageName = keyof Messages;

/** A protobuf message in its JSON form: bytes are base64, durations are like `1.5s`, and a field that is undefined is absent. */
export type ProtoMessage<Name extends MessageName> = Messages[Name];

/** The common beginning of the names of a method's two messages, `...Request` and `...Response`. */
export type MessagePair = Before<MessageName, 'Request'> & Before<MessageName, 'Response'>;
type Before<Name, Ending extends string> = Name extends `${infer Beginning}${Ending}` ? Beginning : never;

export function typeUrlOf(name: MessageName): string {
  return `type.googleapis.com/${name}`;
}

/** The value of an `Any` field, such as `typed_config`. */
export function typed<Name extends MessageName>(name: Name, message: NoInfer<ProtoMessage<Name>>): TypedMessage {
  return { '@type': typeUrlOf(name), ...(message as object) };
}

/** A text as the value of an `Any` field. */
export function typedText(value: string): TypedMessage {
  return { '@type': 'type.googleapis.com/google.protobuf.StringValue', value };
}

/** A filter, transport socket, logger or other extension of Envoy. */
export function namedConfig<Name extends MessageName>(
  name: string,
  type: Name,
  message: NoInfer<ProtoMessage<Name>>,
): { readonly name: string; readonly typed_config: TypedMessage } {
  return { name, typed_config: typed(type, message) };
}

export function protoDuration(ms: number): `${number}s` {
  return `${Math.round(ms * 1000) / 1e6}s`;
}

export function schemaOf(name: MessageName): DescMessage {
  return registry.getMessage(name)!;
}

/** @throws Error that names the field that does not fit */
export function encodeMessage<Name extends MessageName>(name: Name, message: NoInfer<ProtoMessage<Name>>): Uint8Array {
  return toBinary(schemaOf(name), read(name, message));
}

/** @throws Error when the bytes are malformed, or an `Any` field has an unknown type */
export function decodeMessage<Name extends MessageName>(name: Name, bytes: Uint8Array): ProtoMessage<Name> {
  const schema = schemaOf(name);
  return toJson(schema, fromBinary(schema, bytes, { readUnknownFields: false }), {
    registry,
    useProtoFieldName: true,
  }) as ProtoMessage<Name>;
}

/**
 * Checks JSON that a user has written, in which names may be in camel case, and returns it with the names of the .proto files.
 * @throws Error that names the field that does not fit
 */
export function normalizeMessage<Name extends MessageName>(name: Name, json: unknown): ProtoMessage<Name> {
  return toJson(schemaOf(name), read(name, json), { registry, useProtoFieldName: true }) as ProtoMessage<Name>;
}

function read(name: MessageName, json: unknown): ReturnType<typeof fromJson> {
  // The round trip through JSON text drops the fields that are undefined.
  return fromJson(schemaOf(name), JSON.parse(JSON.stringify(json)) as JsonValue, { registry });
}
