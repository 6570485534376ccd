import { isObject } from '@lictor/base';
import { foldKey, InputError, type InputPlace } from '@lictor/protocol/internal';
import type { Option } from '../options/index.ts';
import type { Origin } from './origins.ts';
import { type Reference, REFERENCE_KINDS, type SecretReader } from './secret-reader.ts';

type Steps = readonly string[];

export interface ResolveContext {
  readonly option: Option;
  readonly origin: Pick<Origin, 'placeOf'>;
  readonly reader: SecretReader;
  /** Receives the errors, so that one run reports all of them. */
  readonly problems: InputError[];
}

const EXPECTED = 'expected a text, or one of { file = "PATH" }, { env = "NAME" } and { credential = "NAME" }';
const PLACEHOLDER_HOST = 'unread-secret.invalid';
/** The options that hold private keys. */
const MULTILINE_KEYS: readonly string[] = ['connect.ca_config', 'config_entries.bootstrap'];

/**
 * Replaces the references in the value of an option by their secrets. Only the places that the option declares are looked at, so a header or
 * a key of a free map that is called `file` keeps its meaning.
 */
export function resolveReferences(written: unknown, context: ResolveContext): unknown {
  const visit = (value: unknown, patterns: readonly Steps[], steps: Steps, isItem = false): unknown => {
    if (patterns.length === 0) return value;
    if (Array.isArray(value)) return value.map((item, position) => visit(item, patterns, [...steps, String(position)], true));
    if (!isObject(value)) return value;
    if (patterns.some(([next]) => next === undefined)) return resolveObject(value, steps, context);
    if (patterns.some(([next]) => next === '[]')) {
      const item = resolveObject(value, steps, context);
      return isItem ? item : [item];
    }
    const below = (key: string) => patterns.filter(([next]) => next === '*' || next === foldKey(key)).map((pattern) => pattern.slice(1));
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, visit(member, below(key), [...steps, key])]));
  };
  const { isSecret, secretFields = [] } = context.option;
  return visit(written, isSecret ? [[]] : secretFields.map((field) => field.split('.').map(foldKey)), []);
}

/** Whether a member of a map stands for a secret that `validate` could not read. */
export function hasPlaceholder(map: object): boolean {
  return Object.values(map).some((value) => typeof value === 'string' && value.includes(PLACEHOLDER_HOST));
}

function resolveObject(written: object, steps: Steps, { option, origin, reader, problems }: ResolveContext): unknown {
  // Releases started with any object in a free map, so one that does not look like a reference is left to the reader of that map.
  const isFreeMap = option.type === 'map' || option.type === 'maps';
  if (isFreeMap && !Object.keys(written).some(kindOf)) return written;
  try {
    const reference = parseReference(written, origin.placeOf(steps), option);
    return reader.read(reference) ?? placeholderFor(option, reference);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    problems.push(error);
    return '';
  }
}

function kindOf(key: string): Reference['kind'] | undefined {
  return REFERENCE_KINDS.find((kind) => kind === key.toLowerCase());
}

function parseReference(written: object, place: InputPlace, option: Option): Reference {
  const entries: readonly [string, unknown][] = Object.entries(written);
  const [key = '', name] = entries[0] ?? [];
  const kind = kindOf(key);
  if (entries.length > 1 || kind === undefined || typeof name !== 'string' || name === '') throw new InputError(EXPECTED, place);
  return { kind, name, place, isMultiline: MULTILINE_KEYS.includes(option.key) };
}

/** A valid value for the option, with which the rest of the configuration can be checked. A URL also passes as a token and as a header. */
function placeholderFor({ key, type }: Option, { kind, name }: Reference): string {
  if (key === 'encrypt') return Buffer.alloc(32).toString('base64');
  return type === 'strings' ? `${PLACEHOLDER_HOST}:1` : new URL(`https://${PLACEHOLDER_HOST}/${kind}/${name}`).href;
}
