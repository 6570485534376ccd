import {
  InputError,
  DecodeError,
  type HclDocument,
  type InputFormat,
  type InputPlace,
  joinInputErrors,
  locateFaults,
  parseInput,
} from '@lictor/protocol/internal';
import { ALL_OPTIONS, inertWarning, type Option, OPTIONS_BY_KEY } from '../options/index.ts';
import { CA_CONFIG } from '../options/services.ts';
import { SecretReader } from './secret-reader.ts';
import { resolveReferences } from './references.ts';
import { decodeOption } from './decode-option.ts';
import { IMPLIED_OPTIONS } from './old-names.ts';
import { explainForeignText, explainUnknownKey } from './explain-key.ts';
import { Origin, type Origins } from './origins.ts';
import type { RawConfig } from './raw.ts';

export type ConfigFormat = InputFormat;

export interface ConfigText {
  /** The name in errors: a path, or `flags-0.hcl`. */
  readonly name: string;
  readonly format: ConfigFormat;
  readonly text: string;
}

export interface ParsedText {
  readonly values: RawConfig;
  readonly warnings: readonly string[];
}

/** The keys of groups, such as `acl`, `acl.tokens` and `ports`. */
const GROUPS: ReadonlySet<string> = new Set(
  ALL_OPTIONS.flatMap(({ key }) => {
    const steps = key.split('.');
    return steps.slice(1).map((_, count) => steps.slice(0, count + 1).join('.'));
  }),
);
const AUTO_CONFIG = 'auto_config';
/** `service` merges into `services`, `check` into `checks`. */
const PLURAL: Readonly<Record<string, string>> = { service: 'services', check: 'checks' };

/**
 * Parses a configuration text.
 * @param secrets must be left out for a text from another machine, whose references are then refused
 * @throws InputError with all errors of the text, each with file, line, column and key
 */
export function parseConfigText(source: ConfigText, origins: Origins, secrets = new SecretReader()): ParsedText {
  // A blank file is an empty configuration in both formats.
  const document = parseInput(source.text, source.name, source.text.trim() === '' ? 'hcl' : source.format);
  refuseProtoKey(source.text, document);
  const reader = new TextReader(document, origins, secrets);
  reader.readGroup(document.plain, [], '');
  const [first, ...others] = reader.problems;
  if (first !== undefined) throw joinInputErrors([first, ...others]);
  return { values: reader.values, warnings: reader.warnings };
}

/** Refuses the key `__proto__`, which the codec of the servers' log cannot replicate (CVE-2023-52079). */
function refuseProtoKey(text: string, document: HclDocument): void {
  const visit = (value: unknown, path: readonly string[]): void => {
    if (typeof value !== 'object' || value === null) return;
    for (const [key, child] of Object.entries(value)) {
      const here = [...path, key];
      if (key === '__proto__') throw new InputError('the key "__proto__" is refused', document.placeOf(here));
      visit(child, here);
    }
  };
  if (/__proto__|\\u/i.test(text)) visit(document.value, []);
}

class TextReader {
  readonly values = new Map<string, unknown>();
  readonly warnings: string[] = [];
  readonly problems: InputError[] = [];
  readonly #document: HclDocument;
  readonly #origins: Origins;
  readonly #secrets: SecretReader;

  constructor(document: HclDocument, origins: Origins, secrets: SecretReader) {
    this.#document = document;
    this.#origins = origins;
    this.#secrets = secrets;
  }

  /** Reads a group's members. `path` has the spelling of the text; `prefix` is the group's key with a dot, or empty at the top. */
  readGroup(group: unknown, path: readonly string[], prefix: string): void {
    if (Array.isArray(group)) {
      // Repeated blocks are merged unless they set the same key differently.
      for (const [position, block] of group.entries()) this.readGroup(block, [...path, String(position)], prefix);
      return;
    }
    if (typeof group !== 'object' || group === null) {
      if (group !== null) this.#report('expected a block', path);
      return;
    }
    for (const [rawKey, value] of Object.entries(group)) {
      const key = prefix + rawKey.toLowerCase();
      const here = [...path, rawKey];
      const option = OPTIONS_BY_KEY.get(key);
      if (key === AUTO_CONFIG) this.#readAutoConfig(value, here);
      else if (option !== undefined) this.#readOption(option, value, here);
      else if (GROUPS.has(key)) this.readGroup(value, here, `${key}.`);
      // Keys that imitate comments in JSON, such as `_note`, are unknown keys too, as in Consul.
      else this.#reportUnknown(here, prefix);
    }
  }

  /**
   * Releases accepted any content in this block, so its errors are warnings here. They are also kept under the block's own key, because they
   * stop the agent when any file enables the feature: a misspelt restriction would otherwise restrict nothing.
   */
  #readAutoConfig(block: unknown, path: readonly string[]): void {
    const known = this.problems.length;
    this.readGroup(block, path, `${AUTO_CONFIG}.`);
    const problems = this.problems.splice(known);
    this.warnings.push(...problems.map(({ detail }) => detail));
    if (problems.length > 0) this.values.set(AUTO_CONFIG, { problem: problems[0] });
  }

  #readOption(option: Option, value: unknown, path: readonly string[]): void {
    if (value === null) return;
    if (PLURAL[option.key] !== undefined && Array.isArray(value) && value.length > 1) {
      this.#report(`there is a second ${option.key}: several stand under ${PLURAL[option.key]}`, [...path, '1']);
      return;
    }
    const origin = new Origin(this.#document, path);
    const context = { option, origin, reader: this.#secrets, problems: this.problems };
    // The secrets of the CA depend on its provider, so `resolveCaConfig` reads them later.
    const resolved = option === CA_CONFIG ? value : resolveReferences(value, context);
    try {
      this.#keep(
        option,
        decodeOption(option, resolved, (warning) => this.warnings.push(warning)),
        path,
      );
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.problems.push(...locateFaults(error, origin));
    }
  }

  #keep(option: Option, decoded: unknown, path: readonly string[]): void {
    if (option.status === 'enterprise') {
      if (!isEmpty(decoded)) this.warnings.push(`"${option.key}" is a Consul Enterprise configuration and will have no effect`);
      return;
    }
    const key = PLURAL[option.key] ?? option.key;
    const earlier = this.values.get(key);
    if (earlier !== undefined && !Array.isArray(earlier)) {
      this.#report('was already set', path);
      return;
    }
    this.values.set(key, Array.isArray(earlier) ? [...(earlier as unknown[]), ...(decoded as unknown[])] : decoded);
    this.#noteOrigins(option, decoded, path);
    if (option.status === 'inert' && !isUnchanged(option, decoded)) this.warnings.push(inertWarning(option));
  }

  #noteOrigins(option: Option, decoded: unknown, path: readonly string[]): void {
    const origin = new Origin(this.#document, path);
    this.#origins.noteOption(option.key, origin);
    if (option.replacedBy !== undefined) this.#origins.noteOption(option.replacedBy, origin);
    const implied = IMPLIED_OPTIONS.get(option.key);
    if (implied !== undefined) this.#origins.noteOption(implied, origin);
    if (typeof decoded !== 'object' || decoded === null) return;
    for (const [step, item] of Object.entries(decoded)) {
      if (typeof item !== 'object' || item === null) continue;
      const itemPath = PLURAL[option.key] === undefined ? [...path, step] : path;
      this.#origins.noteBlock(item, new Origin(this.#document, itemPath));
    }
  }

  #reportUnknown(path: readonly string[], prefix: string): void {
    const place = this.#document.placeOf(path);
    const problem = `invalid config key ${place.key ?? ''}`;
    const hint = this.#explainUnknown(path.at(-1) ?? '', prefix);
    this.problems.push(new InputError(hint === undefined ? problem : `${problem}: ${hint}`, place));
  }

  #explainUnknown(key: string, prefix: string): string | undefined {
    if (this.problems.length >= MAX_HINTS) return undefined;
    const foreign = prefix === '' ? explainForeignText(this.#document.plain) : undefined;
    if (foreign === undefined) return explainUnknownKey(key, prefix);
    return this.problems.length === 0 ? foreign : undefined;
  }

  #report(message: string, path: readonly string[]): void {
    const place: InputPlace = this.#document.placeOf(path);
    this.problems.push(new InputError(message, place));
  }
}

/** A text with more errors is probably no configuration, so spelling hints would not help. */
const MAX_HINTS = 20;

function isEmpty(value: unknown): boolean {
  if (value === '' || value === null) return true;
  return typeof value === 'object' && Object.keys(value as object).length === 0;
}

/** Whether a value is empty or equals the default, as `protocol = 2` does. Such a value needs no warning. */
function isUnchanged({ default: standard }: Option, value: unknown): boolean {
  return isEmpty(value) || (standard !== undefined && value === standard);
}
