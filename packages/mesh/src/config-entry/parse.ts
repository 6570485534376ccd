import {
  closestTo,
  CONFIG_ENTRY_KINDS,
  type ConfigEntry,
  type ConfigEntryKind,
  decode,
  DecodeError,
  type DecodeOptions,
  InputError,
  type InputPlace,
  joinInputErrors,
  LictorError,
  locateFaults,
  rejected,
  type schema,
  withHint,
} from '@lictor/protocol/internal';
import { contentHash } from '../content-hash.ts';
import { fieldProblemsOf, joinProblems, quote } from '../problems.ts';
import { isAbsentMember } from './empty-values.ts';
import type { KindDefinition } from './kind.ts';
import { KINDS } from './kinds/index.ts';

/** Fields that clients send back after a read. They are ignored and computed again. */
const DERIVED_FIELDS = ['Hash', 'CreateIndex', 'ModifyIndex'];
const DECODING: DecodeOptions = { unknownKeys: 'error', weak: true, isAbsent: isAbsentMember };

/**
 * Decodes a config entry from a request or file (CamelCase or snake_case keys, HCL blocks or JSON), fills in defaults and validates it. The
 * result has exactly the fields that Consul's GET returns, with a content hash and indexes 0.
 * @throws LictorError `invalid-argument` when it cannot be decoded, `rejected` when it violates a rule
 */
export function parseConfigEntry(input: Readonly<Record<string, unknown>>): ConfigEntry {
  return parseEntry(input, DECODING);
}

/** The parsed text of a config entry. */
export interface ConfigEntrySource extends schema.DecodeSource {
  placeOf(path: readonly string[]): InputPlace;
}

/**
 * Like `parseConfigEntry` for an entry from a user's file: values are decoded strictly, and errors contain the position.
 * @throws InputError
 */
export function parseWrittenConfigEntry(input: Readonly<Record<string, unknown>>, source: ConfigEntrySource): ConfigEntry {
  try {
    return parseEntry(input, { ...DECODING, source });
  } catch (error) {
    if (!(error instanceof LictorError)) throw error;
    if (!(error.cause instanceof DecodeError)) {
      // Without a decoding error, only the kind can be invalid; rules name the field that violates them, or concern the whole entry.
      if (error.code === 'invalid-argument') {
        const kind: unknown = Object.entries(input).find(([key]) => key.toLowerCase() === 'kind')?.[1];
        const meant = typeof kind === 'string' ? closestTo(kind, CONFIG_ENTRY_KINDS) : undefined;
        throw new InputError(withHint(error.message, meant), source.placeOf(['Kind']), { cause: error });
      }
      const { file, line, column } = source.placeOf(fieldProblemsOf(error)[0]?.path.map(String) ?? []);
      throw new InputError(error.message, { ...(file !== undefined && { file }), line, column }, { cause: error });
    }
    throw joinInputErrors(locateFaults(error.cause, source, describeUnknownKey));
  }
}

function parseEntry(input: Readonly<Record<string, unknown>>, options: DecodeOptions): ConfigEntry {
  const definition = definitionOf(readKind(input));
  return toEntry(definition, definition.accept(decodeStrictly(definition.schema, input, options)));
}

/** Describes the fields of a kind. @throws LictorError for an unknown kind */
export function configEntryTypeOf(kind: string): schema.SchemaType {
  return definitionOf(kind).type;
}

/** Converts a value of `configEntryTypeOf(kind)` to the stored form. It is for entries that Consul has accepted, so no rule is checked. */
export function adoptConfigEntry(kind: string, fields: unknown): ConfigEntry {
  const definition = definitionOf(kind);
  return toEntry(definition, definition.store(fields));
}

function definitionOf(kind: string): KindDefinition {
  if (kind === 'sameness-group') throw rejected('sameness-groups are an enterprise-only feature');
  const definition = KINDS.get(kind);
  if (definition === undefined) throw new LictorError('invalid-argument', `invalid config entry kind: ${kind}`);
  return definition;
}

function toEntry(definition: KindDefinition, fields: Readonly<Record<string, unknown>>): ConfigEntry {
  const content: Record<string, unknown> = { ...fields, Kind: definition.kind };
  for (const field of DERIVED_FIELDS) delete content[field];
  const name = definition.fixedName ?? (typeof content.Name === 'string' ? content.Name : '');
  return { ...content, Kind: definition.kind, Name: name, Hash: contentHash(content), CreateIndex: 0, ModifyIndex: 0 };
}

/**
 * Whether a stored entry has a known kind and fields of the right types. Rules are not checked, because entries that an older version
 * accepted must stay readable.
 */
export function isReadableConfigEntry(entry: ConfigEntry): boolean {
  const definition = KINDS.get(entry.Kind);
  if (definition === undefined || typeof entry.Name !== 'string') return false;
  try {
    decode(definition.schema, encodeConfigEntry(entry));
    return true;
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

/** @throws LictorError `rejected` for an unknown kind, with the message of GET, LIST and DELETE */
export function checkConfigEntryKind(kind: string): ConfigEntryKind {
  const known = CONFIG_ENTRY_KINDS.find((candidate) => candidate === kind);
  if (known === undefined) throw rejected(`invalid config entry kind: ${kind}`);
  return known;
}

/** Converts an entry to Consul's JSON, in which a kind with a fixed name has no Name. */
export function encodeConfigEntry(entry: ConfigEntry): Record<string, unknown> {
  if (KINDS.get(entry.Kind)?.fixedName === undefined) return { ...entry };
  const { Name: _fixed, ...rest } = entry;
  return rest;
}

function readKind(input: Readonly<Record<string, unknown>>): string {
  const kind = input.Kind ?? Object.entries(input).find(([key]) => key.toLowerCase() === 'kind')?.[1];
  if (kind === undefined) throw new LictorError('invalid-argument', 'Payload does not contain a kind/Kind key at the top level');
  if (typeof kind !== 'string') throw new LictorError('invalid-argument', 'Kind value in payload is not a string');
  return kind;
}

function decodeStrictly<T>(as: schema.Schema<T>, input: Readonly<Record<string, unknown>>, options: DecodeOptions): T {
  try {
    return decode(as, input, options);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error.unknownKeys.length === 0) {
      throw new LictorError('invalid-argument', `1 error(s) decoding:\n\n* '${goPath(error.path)}': ${error.message}`, { cause: error });
    }
    throw new LictorError('invalid-argument', joinProblems(error.unknownKeys.map(describeUnknownKey)), { cause: error });
  }
}

function describeUnknownKey(path: string): string {
  const key = goPath(path);
  const folded = key.toLowerCase();
  if (folded.endsWith('namespace')) return `invalid config key ${quote(key)}, namespaces are a consul enterprise feature`;
  if (folded.includes('jwt')) return `invalid config key ${quote(key)}, api-gateway jwt validation is a consul enterprise feature`;
  return `invalid config key ${quote(key)}`;
}

/** Converts `Sources.0.Name` to the notation of Go's decoder, `Sources[0].Name`. */
function goPath(path: string): string {
  return path.replaceAll(/\.(\d+)(?=\.|$)/g, '[$1]');
}
