import { createRequire } from 'node:module';
import { messageOf } from '@lictor/base';
import { regexSize } from './regex-size.ts';

/** The longest allowed pattern. RE2 matches in linear time, but its program grows with the pattern. */
export const MAX_PATTERN_LENGTH = 4096;
/**
 * The largest allowed size. `a{1000}` is short but compiles to a large program: 4096 characters of it take two seconds. A pattern without
 * counted repetitions never exceeds its length.
 */
export const MAX_PATTERN_SIZE = MAX_PATTERN_LENGTH;

type Re2 = typeof import('re2js');
let re2: Re2 | undefined;

export interface Regex {
  /** Whether the whole text matches, like Envoy's `safe_regex`. */
  matchesWhole(text: string): boolean;
  /** Whether any part of the text matches, like Go's `MatchString`. */
  matchesPart(text: string): boolean;
  /** The first match and its groups, like Go's `FindStringSubmatch`; empty without a match. */
  groups(text: string): readonly string[];
}

/**
 * Compiles a user's regular expression with RE2, which matches in linear time, unlike JavaScript's engine.
 * @throws Error when the pattern is too long, too large or not valid in RE2
 */
export function compileRegex(pattern: string): Regex {
  if (pattern.length > MAX_PATTERN_LENGTH) throw new Error(`regular expression exceeds ${MAX_PATTERN_LENGTH} characters`);
  if (regexSize(pattern) > MAX_PATTERN_SIZE)
    throw new Error(`regular expression is too large: more than ${MAX_PATTERN_SIZE} parts, repetitions counted`);
  const compiled = loadEngine().compile(pattern);
  return {
    matchesWhole: (text) => compiled.testExact(text),
    matchesPart: (text) => compiled.test(text),
    groups: (text) => {
      const matcher = compiled.matcher(text);
      if (!matcher.find()) return [];
      return Array.from({ length: matcher.groupCount() + 1 }, (_, group) => matcher.group(group) ?? '');
    },
  };
}

/** Returns why RE2 cannot parse a pattern. One that is too large to compile here is not checked, because Envoy has higher limits. */
export function findRegexSyntaxError(pattern: string): string | undefined {
  try {
    if (fitsRegexLimits(pattern)) compileRegex(pattern);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

export function fitsRegexLimits(pattern: string): boolean {
  return pattern.length <= MAX_PATTERN_LENGTH && regexSize(pattern) <= MAX_PATTERN_SIZE;
}

/** Escapes a text so that it matches itself, like Go's `regexp.QuoteMeta`. */
export function quoteRegex(text: string): string {
  return loadEngine().quote(text);
}

/** Loads RE2 on first use, because it is a quarter of a sidecar's code and most sidecars have no pattern. */
function loadEngine(): Re2['RE2JS'] {
  return (re2 ??= createRequire(import.meta.url)('re2js') as Re2).RE2JS;
}
