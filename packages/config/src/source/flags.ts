import { DecodeError, InputError } from '@lictor/protocol/internal';
import { inertWarning, type Option, OPTIONS_BY_FLAG } from '../options/index.ts';
import { decodeOption } from './decode-option.ts';
import type { RawConfig } from './raw.ts';

/** The values of each flag in their order, by its name without the dash. */
export type FlagValues = ReadonlyMap<string, readonly string[]>;

export interface FlagSources {
  /** Values of list options, which precede those of files, as in Consul. Other flags take precedence over files. */
  readonly lists: RawConfig;
  readonly values: RawConfig;
  readonly warnings: readonly string[];
  /** The flag that set an option, by the option's key. */
  readonly origins: ReadonlyMap<string, string>;
}

/** @throws InputError */
export function readFlags(flags: FlagValues): FlagSources {
  const lists = new Map<string, unknown>();
  const values = new Map<string, unknown>();
  const warnings: string[] = [];
  const origins = new Map<string, string>();
  for (const [name, texts] of flags) {
    const option = OPTIONS_BY_FLAG.get(name);
    if (option === undefined) continue;
    if (option.status === 'enterprise') {
      warnings.push(`"${option.key}" is a Consul Enterprise configuration and will have no effect`);
      continue;
    }
    if (option.replacedBy !== undefined) warnings.push(deprecation(option));
    if (option.status === 'inert') warnings.push(inertWarning(option));
    const target = option.type === 'strings' ? lists : values;
    const key = option.replacedBy ?? option.key;
    const decoded = decodeFlag(option, texts);
    origins.set(key, name);
    const earlier = target.get(key);
    target.set(key, Array.isArray(earlier) && Array.isArray(decoded) ? [...(earlier as unknown[]), ...(decoded as unknown[])] : decoded);
  }
  return { lists, values, warnings, origins };
}

function deprecation(option: Option): string {
  const replacement = option.replacedBy?.replaceAll('_', '-') ?? '';
  return `The flag '-${option.flag}' is deprecated. Use the '-${replacement}' flag instead.`;
}

function decodeFlag(option: Option, texts: readonly string[]): unknown {
  const last = texts.at(-1) ?? '';
  switch (option.type) {
    case 'strings':
      return [...texts];
    case 'stringMap':
      return decodePairs(texts);
    case 'bool':
      return decodeBoolean(option, last);
    case 'int':
      if (/^[+-]?\d+$/.test(last) && Number.isSafeInteger(Number(last))) return Number(last);
      throw invalid(option, last, 'expected a whole number');
    case 'duration':
      return decodeDuration(option, last);
    default:
      return last;
  }
}

function decodePairs(texts: readonly string[]): Record<string, string> {
  const out = Object.create(null) as Record<string, string>;
  for (const text of texts) {
    const colon = text.indexOf(':');
    if (colon === -1) out[text] = '';
    else out[text.slice(0, colon)] = text.slice(colon + 1);
  }
  return out;
}

function decodeDuration(option: Option, text: string): unknown {
  try {
    return decodeOption(option, text);
  } catch (error) {
    throw error instanceof DecodeError ? invalid(option, text, error.message) : error;
  }
}

/** Parses as Go's strconv.ParseBool. */
function decodeBoolean(option: Option, text: string): boolean {
  if (['1', 't', 'T', 'true', 'TRUE', 'True', ''].includes(text)) return true;
  if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
  throw invalid(option, text, 'expected true or false');
}

function invalid(option: Option, text: string, reason: string): InputError {
  return new InputError(`invalid value ${JSON.stringify(text)}: ${reason}`, { file: `-${option.flag}` });
}
