import type { Intention, IntentionHeaderMatch } from '@lictor/protocol/internal';
import { type HttpFilter, namedConfig, type ProtoMessage } from '../../proto/index.ts';
import { allOf, anyOf, type Condition, escapePattern, not } from './condition.ts';

export const JOIN_FILTER = 'lictor.join_header_lines';

/** The valid names of headers. None of these characters can end a string in Lua. */
const HEADER_TOKEN = /^[!#$%&'*+\-.^`|~\w]+$/;
/** In RE2 `\C` is any byte, while `.` matches only valid UTF-8. */
const ANYTHING = String.raw`\C*`;
/** Matches the anchors of a pattern. `^` and `$` are no anchors in quoted text (first group), or in escapes and classes (second). */
const ANCHOR = /[$^]|\\[Az]|\\Q(.*?)(?:\\E|$)|(\\[pP]\{[^}]*\}|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\])/gs;

/**
 * A header may be a list with commas. A value that counts against the caller is looked for in every element, so that a second value
 * cannot hide it (CVE-2024-10006). One that counts in its favour has to be the whole header.
 */
export function headerCondition(match: IntentionHeaderMatch, isDenial: boolean): Condition {
  const name = match.Name.toLowerCase().replace(/^host$/, ':authority');
  const isPresent = { header: { name, present_match: true } };
  if (match.Present) return match.Invert ? not(isPresent) : isPresent;
  if (isDenial) return match.Invert ? not(asWhole(name, match)) : inAnyElement(name, match);
  return match.Invert ? allOf(isPresent, not(inAnyElement(name, match))) : asWhole(name, match);
}

/**
 * Newer versions of Envoy are satisfied by any one line of a repeated header, while the application may read another. This filter joins the lines
 * of the headers that can count in a caller's favour, so the rule and the application see one value.
 */
export function joinHeaderLines(intentions: readonly Intention[]): readonly HttpFilter[] {
  const favourable = intentions
    .flatMap(({ Permissions = [] }) => Permissions)
    .flatMap(({ Action, HTTP }) => (HTTP?.Header ?? []).filter(({ Present, Invert }) => !Present && !Invert === (Action === 'allow')));
  const names = [...new Set(favourable.map(({ Name }) => Name.toLowerCase()))].filter((name) => HEADER_TOKEN.test(name));
  if (names.length === 0) return [];
  const inline_string = `function envoy_on_request(request)
  local headers = request:headers()
  for _, name in ipairs({ ${names.map((name) => `"${name}"`).join(', ')} }) do
    if headers:getNumValues(name) > 1 then headers:replace(name, headers:get(name)) end
  end
end`;
  return [namedConfig(JOIN_FILTER, 'envoy.extensions.filters.http.lua.v3.Lua', { default_source_code: { inline_string } })];
}

export function headerIs(name: string, string_match: ProtoMessage<'envoy.type.matcher.v3.StringMatcher'>): Condition {
  return { header: { name, string_match } };
}

function asWhole(name: string, { Exact, Prefix, Suffix, Contains, Regex, IgnoreCase }: IntentionHeaderMatch): Condition {
  if (Regex !== '') return headerIs(name, { safe_regex: { regex: Regex } });
  const [exact, prefix, suffix, contains] = [Exact, Prefix, Suffix, Contains].map((text) => text || undefined);
  return headerIs(name, { exact, prefix, suffix, contains, ignore_case: IgnoreCase });
}

function inAnyElement(name: string, match: IntentionHeaderMatch): Condition {
  const { Exact, Prefix, Suffix, Contains, Regex, IgnoreCase } = match;
  const matches = (regex: string): Condition => headerIs(name, { safe_regex: { regex } });
  const hasElement = (pattern: string): Condition =>
    matches(`(?:${ANYTHING},\\s*)?(?${IgnoreCase ? 'i' : ''}:${pattern})(?:\\s*,${ANYTHING})?`);
  if (Regex === '') {
    const text = escapePattern(Exact + Prefix + Suffix + Contains).replaceAll(', ', ', ?');
    return hasElement(`${Suffix || Contains ? ANYTHING : ''}${text}${Prefix || Contains ? ANYTHING : ''}`);
  }
  // No pattern matches a value that is not UTF-8, so such a value counts as a match and cannot evade a denial (Envoy CVE-2026-73552).
  return anyOf(hasElement(asSubpattern(Regex)), allOf(matches(ANYTHING), not(matches('.*'))));
}

/** Makes a pattern fit inside another. An anchor becomes an empty group, because a quantifier may follow it, and `\Q` may lack its `\E`. */
function asSubpattern(pattern: string): string {
  return pattern.replace(ANCHOR, (_, quoted?: string, kept?: string) => (quoted === undefined ? (kept ?? '(?:)') : `\\Q${quoted}\\E`));
}
