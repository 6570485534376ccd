import { LictorError } from '@lictor/protocol/internal';

/** Limits for metadata. Lengths are in bytes. */
export const META_MAX_PAIRS = 64;
export const META_KEY_MAX_BYTES = 128;
export const META_VALUE_MAX_BYTES = 512;

/** Formats several problems like Consul: their number, then one bullet for each. */
export function joinProblems(problems: readonly string[]): string {
  const count = problems.length === 1 ? '1 error' : `${problems.length} errors`;
  return `${count} occurred:\n${problems.map((problem) => `\t* ${problem}`).join('\n')}\n\n`;
}

/** The error for well-formed input that violates a rule. Consul returns status 500 for it. */
export function rejected(message: string): LictorError {
  return new LictorError('rejected', message);
}

export function byteLength(text: string): number {
  return Buffer.byteLength(text, 'utf8');
}

/** Quotes text like Go's `%q`. */
export function quote(text: string): string {
  return JSON.stringify(text);
}

const CONTROL = /\p{Cc}/u;

/** Returns the first name with control characters. The catalog cannot store them, because its keys consist of names. */
export function findBadName(...names: readonly string[]): string | undefined {
  const bad = names.find((name) => CONTROL.test(name));
  return bad === undefined ? undefined : `Invalid name ${quote(bad)}: control characters are not allowed`;
}

/** Validates the metadata of a config entry or intention; returns all problems. */
export function findMetaProblems(meta: Readonly<Record<string, string>> | null | undefined): string[] {
  const entries = Object.entries(meta ?? {});
  const problems: string[] = [];
  if (entries.length > META_MAX_PAIRS) problems.push(`Meta exceeds maximum element count ${META_MAX_PAIRS}`);
  for (const [key, value] of entries) {
    if (byteLength(key) > META_KEY_MAX_BYTES) problems.push(`Meta key ${quote(key)} exceeds maximum length ${META_KEY_MAX_BYTES}`);
    if (byteLength(value) > META_VALUE_MAX_BYTES)
      problems.push(`Meta value for key ${quote(key)} exceeds maximum length ${META_VALUE_MAX_BYTES}`);
  }
  return problems;
}
