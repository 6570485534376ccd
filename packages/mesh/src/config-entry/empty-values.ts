import { foldKey, type schema } from '@lictor/protocol/internal';

/**
 * Programs write an empty block where a person leaves a field out, and their operators cannot change that. So a block that sets nothing
 * means the same as no block:
 *
 * 1. A block is empty when all its fields are absent, zero or empty blocks, because Go cannot tell `{}` from `{"Enabled": false}`. An
 *    optional number is not absent when it is 0.
 * 2. The rules of a kind never see an empty block.
 * 3. The stored entry keeps it, because Consul returns it and controllers compare what they read with what they wrote. Blocks that take
 *    effect by their presence alone (`toggle`) are not stored when they are empty.
 * 4. Items of lists and maps are no fields: an empty subset is still a subset.
 */

type Members = Readonly<Record<string, unknown>>;

/** The fields of Consul's Go client that only Consul Enterprise fills. It has them in most of its types. */
const ENTERPRISE_KEYS = new Set(['Namespace', 'Partition'].map(foldKey));

/**
 * Whether a member of the input is read as if it were absent: an Enterprise field without a value, or an empty value of the wrong shape.
 * Languages that have one type for lists and maps write `[]` for a block, and so does Terraform.
 * @param type undefined for a key that is no field
 */
export function isAbsentMember(key: string, value: unknown, type: schema.SchemaType | undefined): boolean {
  if (type === undefined) return ENTERPRISE_KEYS.has(foldKey(key)) && (value === '' || value === null);
  if (typeof value !== 'object' || value === null || Object.keys(value).length > 0) return false;
  return type.kind === (Array.isArray(value) ? 'object' : 'list');
}

/** Copies a decoded value without the empty blocks of those optional fields for which `drops` holds. */
export function withoutEmptyBlocks<T>(type: schema.SchemaType, value: T, drops: (field: schema.SchemaField) => boolean): T {
  switch (type.kind) {
    case 'list':
      return (value as readonly unknown[]).map((item) => withoutEmptyBlocks(type.item, item, drops)) as T;
    case 'record': {
      const items = Object.entries(value as Members).map(([key, item]) => [key, withoutEmptyBlocks(type.item, item, drops)]);
      return Object.fromEntries(items) as T;
    }
    case 'object': {
      const members = Object.entries(type.fields).flatMap(([name, field]) => {
        const member = (value as Members)[name];
        if (member === undefined || (field.isOptional && drops(field) && isEmptyField(field, member))) return [];
        return [[name, withoutEmptyBlocks(field.type, member, drops)]];
      });
      return Object.fromEntries(members) as T;
    }
    default:
      return value;
  }
}

function isEmptyField({ type, isOptional }: schema.SchemaField, value: unknown): boolean {
  if (value === undefined) return true;
  if (type.kind === 'object') return Object.entries(type.fields).every(([name, field]) => isEmptyField(field, (value as Members)[name]));
  if (type.kind === 'list' || type.kind === 'record') return Object.keys(value as object).length === 0;
  return !isOptional && !value;
}
