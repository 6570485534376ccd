import { compileRegex, spellRulePath } from '@lictor/mesh/internal';
import type { IntentionHttpPermission } from '@lictor/protocol/internal';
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
/** Trailing dots and path parameters, which some servers strip from a segment. */
const IGNORED_END = `(?:${DOT}+|${DOT}*${PARAMETERS})`;

/** With `KEEP_UNCHANGED`, a path may contain `%2F`, which some servers take for a slash. */
const ANY_SLASH = '(?:/|%2[fF])';

/** The condition that a path has only harmless escapes, and no segment that some servers read as empty or as `..`. */
export function isSoundPath(keepsEscapedSlashes: boolean): Condition {
  const slash = keepsEscapedSlashes ? ANY_SLASH : '/';
  return allOf(
    pathMatches(`(?i)(?:[^%]|${keepsEscapedSlashes ? '%2f|' : ''}${ASCII_ESCAPE}|${UTF8_ESCAPES})*`),
    not(pathMatches(`.*${slash}${IGNORED_END}(?:${slash}.*)?`)),
  );
}

const HAS_ESCAPED_SLASH = pathMatches('.*%2[fF].*');
const HAS_ESCAPE = pathMatches('.*%.*');
/** An escape of a letter, a digit or `-._~`. */
const HAS_NEEDLESS_ESCAPE = pathMatches(`(?i).*%(?:2[de]|3[0-9]|[46][1-9a-f]|5[0-9af]|7[0-9ae]).*`);
/** An escape of one of `!$&'()*+,:=@`, which the canonical form spells out. */
const HAS_ESCAPED_DELIMITER = pathMatches('(?i).*%(?:2[146-9a-c]|3[ad]|40).*');

/** Where Envoy merges slashes, it turns a path of only slashes into two of them. That is a spelling of the root. */
const IS_DOUBLED_ROOT = pathMatches('//');

export function pathCondition(permission: IntentionHttpPermission, isDenial: boolean, keepsEscapedSlashes: boolean): Condition {
  const matches = mergedPathCondition(permission, isDenial, keepsEscapedSlashes);
  if (permission.PathExact === '/') return anyOf(matches, IS_DOUBLED_ROOT);
  if (permission.PathRegex === '') return matches;
  const regex = compileRegex(permission.PathRegex);
  const matchesRoot = regex.matchesWhole('/');
  if (matchesRoot === regex.matchesWhole('//')) return matches;
  return matchesRoot ? anyOf(matches, IS_DOUBLED_ROOT) : allOf(matches, not(IS_DOUBLED_ROOT));
}

function mergedPathCondition(
  { PathExact, PathPrefix, PathRegex }: IntentionHttpPermission,
  isDenial: boolean,
  keepsEscapedSlashes: boolean,
): Condition {
  const hasOtherReading = pathMatches(`.*${IGNORED_END}(?:${keepsEscapedSlashes ? ANY_SLASH : '/'}.*)?`);
  // A rule that denies has to match when any reading does.
  const separator = isDenial && keepsEscapedSlashes ? `${ANY_SLASH}+` : '/';
  if (PathRegex !== '') {
    const escapes = tellsEscapesApart(PathRegex) && (isDenial ? HAS_ESCAPE : HAS_ESCAPED_DELIMITER);
    const isDoubtful = anyOf(hasOtherReading, HAS_NEEDLESS_ESCAPE, escapes);
    if (isDenial) return anyOf(pathMatches(separator === '/' ? PathRegex : withSeparator(PathRegex, separator)), isDoubtful);
    const mayDivide = keepsEscapedSlashes && !ignoresSegments(PathRegex) && HAS_ESCAPED_SLASH;
    return allOf(pathMatches(PathRegex), not(anyOf(isDoubtful, mayDivide)));
  }
  if (PathExact === '' && (PathPrefix === '' || PathPrefix === '/')) return true;
  const spelled = spellRulePath(PathExact + PathPrefix);
  const segments = spelled.split('/').map((segment) => anySpelling(segment) + (isDenial && segment !== '' ? `${IGNORED_END}?` : ''));
  const matches = pathMatches(segments.join(separator) + (PathPrefix && '.*'));
  // A rule that allows has to match every reading, and the other readings lack what servers cut.
  return !isDenial && /;|\.(\/|$)/.test(spelled) ? allOf(matches, not(hasOtherReading)) : matches;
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

/**
 * Whether a pattern may treat a character and its escape differently. False for the usual patterns, which consist of letters, digits and
 * wildcards for whole runs of characters.
 */
function tellsEscapesApart(pattern: string): boolean {
  const rest = pattern.replace(/\\[dw./-]|(?:\.|\[\^\/\])[*+]|\[(?:a-[a-z]|A-[A-Z]|\d-\d|[\w.])+-?\]|\{[\d,]+\}|\(\?:/g, '');
  return /[^\w\-~/()|?*+^$]/.test(rest);
}

/**
 * Replaces the slashes of a pattern. A pattern that tells escapes apart stays unchanged, because any escape already counts against the
 * caller.
 */
function withSeparator(pattern: string, separator: string): string {
  if (tellsEscapesApart(pattern)) return pattern;
  return pattern.replace(/\[\^\/\]|\\?\//g, (text) => (text === '[^/]' ? text : `(?:${separator})`));
}

/** Whether the only wildcard that can match `%2F` is a final `.*`, so that the pattern also matches the path with a slash in its place. */
function ignoresSegments(pattern: string): boolean {
  return !tellsEscapesApart(pattern) && !/\[\^|\.[*+]/.test(pattern.replace(/\.\*\$?$/, ''));
}

function pathMatches(regex: string): Condition {
  return { url_path: { path: { safe_regex: { regex } } } };
}
