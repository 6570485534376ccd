import type { DescField, DescMessage } from '@bufbuild/protobuf';
import { isWrapperDesc } from '@bufbuild/protobuf/wkt';
import { closestTo } from '@lictor/protocol/internal';

type Fields = Record<string, unknown>;

const DURATION = 'google.protobuf.Duration';

/**
 * Returns a message in its JSON form with one field set, or with it removed when `value` is undefined. The path names the fields of the .proto
 * files, so it may end in the `seconds` of a duration.
 * @throws Error for a path or a value that the message cannot have
 */
export function patchMessage(type: DescMessage, json: unknown, [name = '', ...rest]: readonly string[], value: unknown): unknown {
  const field = findField(type, name);
  const { [name]: before, ...others } = expand(type, json);
  const after = rest.length > 0 ? patchMessage(messageTypeOf(field), before, rest, value) : fieldValue(field, value);
  if (after === undefined) return json === undefined ? undefined : contract(type, others);
  for (const alternative of field.oneof?.fields ?? []) delete others[alternative.name];
  return contract(type, { ...others, [name]: after });
}

function findField({ fields, typeName }: DescMessage, name: string): DescField {
  const field = fields.find((each) => each.name === name);
  if (field !== undefined) return field;
  const names = fields.map((each) => each.name);
  const meant = closestTo(name, names);
  throw new Error(`${typeName} has no field "${name}". ${meant === undefined ? `It has ${names.join(', ')}` : `Did you mean "${meant}"?`}`);
}

/**
 * The type of a field that a patch may descend into. Lists and `Any` fields are refused. Filters and TLS contexts are such fields, so a
 * patch cannot rewrite the intentions.
 */
function messageTypeOf(field: DescField): DescMessage {
  if (field.fieldKind === 'message' && field.message.typeName !== 'google.protobuf.Any') return field.message;
  throw new Error(`a patch cannot set the parts of "${field.name}", because it is a list, a map, an Any or a single value`);
}

function fieldValue(field: DescField, written: unknown): unknown {
  if (written === undefined || field.message === undefined) return written;
  const type = messageTypeOf(field);
  // HCL wraps a block in a list.
  const value: unknown = Array.isArray(written) && written.length === 1 ? written[0] : written;
  if (typeof value !== 'object' || value === null) return value;
  return Object.entries(value).reduce((message, [name, inner]) => patchMessage(type, message, [name], inner), contract(type, {}));
}

/** The fields of a message. JSON has shorter forms for durations and wrappers, which `contract` restores. */
function expand(type: DescMessage, json: unknown): Fields {
  if (json === undefined) return {};
  if (type.typeName !== DURATION) return isWrapperDesc(type) ? { value: json } : (json as Fields);
  const seconds = Number.parseFloat(json as string);
  return { seconds: Math.trunc(seconds), nanos: Math.round((seconds % 1) * 1e9) };
}

function contract(type: DescMessage, fields: Fields): unknown {
  if (type.typeName !== DURATION) return isWrapperDesc(type) ? fields.value : fields;
  return `${(Number(fields.seconds ?? 0) + Number(fields.nanos ?? 0) / 1e9).toFixed(9).replace(/\.?0+$/, '')}s`;
}
