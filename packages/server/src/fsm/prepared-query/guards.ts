import { type PreparedQueryDefinition, preparedQueryDefinition, schema } from '@lictor/protocol/internal';
import { withoutIndexes } from '../command.ts';

/**
 * Limits for prepared queries. Consul has none. They are far above what a query needs and bound the state, because queries without a name
 * can be written without a token.
 */
export const MAX_QUERIES = 50_000;
/** The longest name of a query, also in a lookup. */
export const MAX_NAME_LENGTH = 512;
/** The longest other string, before and after a template is rendered. */
export const MAX_TEXT_LENGTH = 4096;
/** The most items in a list of tags, datacenters, targets or check ids. */
export const MAX_LIST_ITEMS = 128;
/** The longest total of all strings of one query. Every server parses templates when it applies them. */
export const MAX_TOTAL_LENGTH = 65_536;
/** Larger regular expressions could take more than 10 ms to compile or to match a name. */
export const MAX_REGEXP_LENGTH = 512;
export const MAX_REGEXP_SIZE = 1000;

const hasFields = schema.guard(schema.object(withoutIndexes(preparedQueryDefinition)));

/** Checks types and sizes of a query in a log entry. A follower applies every committed entry, also from an older or faulty leader. */
export function isPreparedQueryFields(value: unknown): value is Omit<PreparedQueryDefinition, 'CreateIndex' | 'ModifyIndex'> {
  return (
    hasFields(value) &&
    value.ID !== '' &&
    value.Name.length <= MAX_NAME_LENGTH &&
    value.Template.Regexp.length <= MAX_REGEXP_LENGTH &&
    isWithinLimits(value) &&
    textLength(value.Service) <= MAX_TOTAL_LENGTH
  );
}

/** Whether no text, list or map in a value is too long. */
function isWithinLimits(value: unknown): boolean {
  if (typeof value === 'string') return value.length <= MAX_TEXT_LENGTH;
  if (typeof value !== 'object' || value === null) return true;
  const members = Object.entries(value);
  return members.length <= MAX_LIST_ITEMS && members.every(([key, member]) => key.length <= MAX_TEXT_LENGTH && isWithinLimits(member));
}

/** The total length of all strings, keys included. */
function textLength(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  return Object.entries(value).reduce((sum, [key, item]) => sum + (Array.isArray(value) ? 0 : key.length) + textLength(item), 0);
}

const UUID = /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/i;

/** Whether a text has the form of an id. Such names are looked up as ids first. */
export function isUuid(text: string): boolean {
  return UUID.test(text);
}
