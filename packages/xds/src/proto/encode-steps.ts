import type { DescField } from '@bufbuild/protobuf';
import { mapInSteps, type Steps } from '@lictor/base';
import { encodeMessage, type MessageName, schemaOf } from './messages.ts';
import { lengthDelimited } from './wire.ts';

/** About a millisecond of encoding. */
const VALUES_PER_STEP = 250;

/**
 * `encodeMessage` for a message that may be large, such as a listener with a chain for each service. A message is the concatenation of its
 * fields, and a list or map that of its items, so these are encoded one by one.
 */
export function* encodeMessageInSteps(name: MessageName, message: object): Steps<Uint8Array> {
  yield;
  if (isSmall(message)) return encodeMessage(name, message);
  const parts: (readonly Uint8Array[])[] = [];
  for (const [key, value] of Object.entries(message) as [string, object][]) {
    const field = schemaOf(name).fields.find((candidate) => candidate.name === key);
    const inner = isSmall(value) ? undefined : plainMessageOf(field);
    if (field === undefined || inner === undefined) parts.push([encodeMessage(name, { [key]: value })]);
    else if (field.fieldKind === 'map')
      parts.push(yield* mapInSteps(Object.entries(value), (entry) => encodeMessage(name, { [key]: Object.fromEntries([entry]) })));
    else for (const item of [value].flat()) parts.push([lengthDelimited(field.number, yield* encodeMessageInSteps(inner, item))]);
  }
  return Buffer.concat(parts.flat());
}

/** The field's message type, unless it is a well-known type, whose JSON form cannot be encoded field by field. */
function plainMessageOf(field: DescField | undefined): MessageName | undefined {
  const name = field?.message?.typeName;
  return name?.startsWith('google.protobuf.') ? undefined : (name as MessageName | undefined);
}

function isSmall(json: unknown): boolean {
  let budget = VALUES_PER_STEP;
  const fits = (value: unknown): boolean =>
    --budget > 0 && (typeof value !== 'object' || value === null || Object.values(value).every(fits));
  return fits(json);
}
