import { spellRulePath } from '@lictor/mesh';
import type { IntentionHttpPermission } from '@lictor/protocol';
import { allOf, anyOf, type Condition, escapePattern, not } from './condition.ts';

// Envoy resolves dot segments and merges slashes, but cannot bring a path into the canonical form of `canonicalisePath`. So these conditions
// accept every spelling of a rule's path, and where a user's pattern leaves a doubt, the doubt counts against the caller.

const HEX = '[0-9a-f]';
const TAIL = `%[89ab]${HEX}`;
/** Printable ASCII without `#`, `/`, `?` and the backslash. */
const ASCII_ESCAPE = `%(?:2[0-24-9a-e]|[37][0-9a-e]|[46]${HEX}|5[0-9abd-f])`;
const UTF8_ESCAPES = `(?:%c[2-9a-f]|%d${HEX}|%e0%[ab]${HEX}|%ed%[89]${HEX}|%e[1-9a-cef]${TAIL}|(?:%f0%[9ab]${HEX}|%f[1-3]${TAIL}|%f4%8${HEX})${TAIL})${TAIL}`;
const DOT = String.raw`(?:\.|%2[eE])`;
const PARAMETERS = '(?:;|%3[bB])[^/]*';
/** What some servers cut from the end of a segment. */
const IGNORED_END = `(?:${DOT}+|${DOT}*${PARAMETERS})`;

/** The path has only harmless escapes, and no segment that some servers take for nothing or for `..`. */
export const IS_SOUND_PATH = allOf(
  pathMatches(`(?i)(?:[^%]|${ASCII_ESCAPE}|${UTF8_ESCAPES})*`),
  not(pathMatches(`.*/${IGNORED_END}(?:/.*)?`)),
);

const HAS_OTHER_READING = pathMatches(`.*${IGNORED_END}(?:/.*)?`);
const HAS_ESCAPE = pathMatches('.*%.*');
/** An escape of a letter, a digit or `-._~`. */
const HAS_NEEDLESS_ESCAPE = pathMatches(`(?i).*%(?:2[de]|3[0-9]|[46][1-9a-f]|5[0-9af]|7[0-9ae]).*`);
/** An escape of one of `!$&'()*+,:=@`, which the canonical form spells out. */
const HAS_ESCAPED_DELIMITER = pathMatches('(?i).*%(?:2[146-9a-c]|3[ad]|40).*');

export function pathCondition({ PathExact, PathPrefix, PathRegex }: IntentionHttpPermission, isDenial: boolean): Condition {
  if (PathRegex !== '') {
    const escapes = tellsEscapesApart(PathRegex) && (isDenial ? HAS_ESCAPE : HAS_ESCAPED_DELIMITER);
    const isDoubtful = anyOf(HAS_OTHER_READING, HAS_NEEDLESS_ESCAPE, escapes);
    return isDenial ? anyOf(pathMatches(PathRegex), isDoubtful) : allOf(pathMatches(PathRegex), not(isDoubtful));
  }
  if (PathExact === '' && (PathPrefix === '' || PathPrefix === '/')) return true;
  const spelled = spellRulePath(PathExact + PathPrefix);
  const segments = spelled.split('/').map((segment) => anySpelling(segment) + (isDenial && segment !== '' ? `${IGNORED_END}?` : ''));
  const matches = pathMatches(segments.join('/') + (PathPrefix && '.*'));
  // A rule that allows has to match every reading, and the other readings lack what servers cut.
  return !isDenial && /;|\.(\/|$)/.test(spelled) ? allOf(matches, not(HAS_OTHER_READING)) : matches;
}

/** The condition for a mesh with `InsecureDisablePathNormalization`. */
export function rawPathCondition({ PathExact, PathPrefix, PathRegex }: IntentionHttpPermission): Condition {
  if (PathExact !== '') return { url_path: { path: { exact: spellRulePath(PathExact) } } };
  if (PathPrefix !== '') return { url_path: { path: { prefix: spellRulePath(PathPrefix) } } };
  return PathRegex === '' || pathMatches(PathRegex);
}

function anySpelling(segment: string): string {
  return segment.replace(/%[0-9A-F]{2}|./g, (spelled) => {
    const code = spelled.length === 1 ? spelled.charCodeAt(0) : Number.parseInt(spelled.slice(1), 16);
    const escape = `%${code.toString(16).padStart(2, '0')}`.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
    const char = String.fromCharCode(code);
    return /[!-$&-~]/.test(char) ? `(?:${escapePattern(char)}|${escape})` : escape;
  });
}

/** False for the usual patterns, which consist of letters, digits and wildcards for whole runs of characters. */
function tellsEscapesApart(pattern: string): boolean {
  const rest = pattern.replace(/\\[dw./-]|(?:\.|\[\^\/\])[*+]|\[(?:a-[a-z]|A-[A-Z]|\d-\d|[\w.])+-?\]|\{[\d,]+\}|\(\?:/g, '');
  return /[^\w\-~/()|?*+^$]/.test(rest);
}

function pathMatches(regex: string): Condition {
  return { url_path: { path: { safe_regex: { regex } } } };
}
