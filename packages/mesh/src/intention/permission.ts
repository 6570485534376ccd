import { memoised } from '@lictor/base';
import {
  decode,
  type Intention,
  type IntentionHeaderMatch,
  type IntentionHttpPermission,
  type IntentionJwtRequirement,
  type IntentionPermission,
  intentionPermission,
} from '@lictor/protocol/internal';
import { spellRulePath } from '../canonical-request/canonical-path.ts';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { compileRegex } from '../regex.ts';
import type { Verdict } from './decision.ts';

/**
 * Whether a header satisfies a match. A request can have several values for one name, on several lines or separated by commas, and servers
 * differ in which one they use (CVE-2024-10006; Envoy CVE-2020-25017, CVE-2021-32777). With `any`, for rules that deny, one value or the
 * joined values must match. With `all`, for rules that allow, each line must match, and there must be at least one.
 */
type HeaderMatcher = (headers: ReadonlyMap<string, readonly string[]>, quantifier: 'any' | 'all') => boolean;

export interface PermissionMatcher {
  readonly action: Verdict;
  matches(request: CanonicalRequest): boolean;
}

type PathMatcher = (request: CanonicalRequest, quantifier: 'any' | 'all') => boolean;

/**
 * Compiles one L7 permission. A denying permission matches when any interpretation of the request does, an allowing one only when all do,
 * so an ambiguous request never gets more access than a plain one. Matchers are cached by permission object, which is immutable.
 * @throws Error for a permission that cannot be evaluated
 */
export const permissionMatcher = memoised(compilePermission);

function compilePermission(stored: IntentionPermission): PermissionMatcher {
  // Decoding fills in the fields that JSON omits when they are empty.
  const permission = decode(intentionPermission, stored);
  if (permission.Action !== 'allow' && permission.Action !== 'deny')
    throw new Error(`unknown permission action ${JSON.stringify(permission.Action)}`);
  const action = permission.Action;
  const quantifier = action === 'deny' ? 'any' : 'all';
  const http = permission.HTTP;
  const path = compilePath(http);
  const headers: HeaderMatcher[] = (http?.Header ?? []).map(compileHeaderMatch);
  const methods = new Set((http?.Methods ?? []).map((method) => method.toUpperCase()));
  return {
    action,
    matches: (request) =>
      (methods.size === 0 || methods.has(request.method)) &&
      path(request, quantifier) &&
      headers.every((header) => header(request.headers, quantifier)) &&
      (!permission.JWT?.Providers.length || satisfiesJwt(permission.JWT, request)),
  };
}

function compilePath(http: IntentionHttpPermission | undefined): PathMatcher {
  if (http === undefined) return () => true;
  if (http.PathExact !== '') {
    const exact = spellRulePath(http.PathExact);
    return (request, quantifier) => test(request.pathReadings, quantifier, (path) => path === exact);
  }
  if (http.PathPrefix !== '') {
    const prefix = spellRulePath(http.PathPrefix);
    return (request, quantifier) => test(request.pathReadings, quantifier, (path) => path.startsWith(prefix));
  }
  if (http.PathRegex !== '') {
    const regex = compileRegex(http.PathRegex);
    return (request, quantifier) => {
      if (quantifier === 'all') return request.pathReadings.every((path) => regex.matchesWhole(path));
      return request.pathReadings.some((path) => regex.matchesWhole(path) || regex.matchesWhole(decodeURIComponent(path)));
    };
  }
  return () => true;
}

function test(readings: readonly string[], quantifier: 'any' | 'all', matches: (path: string) => boolean): boolean {
  return quantifier === 'any' ? readings.some(matches) : readings.every(matches);
}

/**
 * Whether the request has a verified JWT of one of the providers with all required claims. A request without a verified JWT never satisfies
 * it (CVE-2023-3518).
 */
export function satisfiesJwt(requirement: IntentionJwtRequirement, request: CanonicalRequest): boolean {
  return requirement.Providers.some((provider) => {
    const payload = request.claims?.get(provider.Name);
    return payload !== undefined && provider.VerifyClaims.every((claim) => claimHolds(payload, claim.Path, claim.Value));
  });
}

function claimHolds(payload: unknown, path: readonly string[], expected: string): boolean {
  let current: unknown = payload;
  for (const step of path) {
    if (typeof current !== 'object' || current === null || !Object.hasOwn(current, step)) return false;
    current = (current as Record<string, unknown>)[step];
  }
  return Array.isArray(current) ? current.includes(expected) : current === expected;
}

/** Whether the decision depends on how a request spells its path. */
export function hasPathRule({ Permissions }: Intention): boolean {
  return (Permissions ?? []).some(
    ({ HTTP }) =>
      [HTTP?.PathExact, HTTP?.PathPrefix, HTTP?.PathRegex].some(Boolean) ||
      (HTTP?.Header ?? []).some(({ Name }) => Name.toLowerCase() === ':path'),
  );
}

/** @throws Error for a regular expression that does not compile */
function compileHeaderMatch(match: IntentionHeaderMatch): HeaderMatcher {
  const name = match.Name.toLowerCase();
  const test = compileValueTest(match);
  return (headers, quantifier) => {
    const lines = headers.get(name) ?? [];
    if (match.Present) return lines.length > 0 !== match.Invert;
    if (quantifier === 'all') {
      return lines.length > 0 && (match.Invert ? !spellings(lines).some(test) : lines.every(test));
    }
    // An inverted match denies when the header is absent or has any other value.
    return match.Invert ? lines.length === 0 || !lines.every(test) : spellings(lines).some(test);
  };
}

/** All interpretations of the values: each line, each element, and all joined, as RFC 9110 section 5.3 allows any intermediary to do. */
function spellings(lines: readonly string[]): readonly string[] {
  if (lines.length === 1 && !lines[0]?.includes(',')) return lines;
  const elements = lines.flatMap((line) => line.split(',').map((element) => element.trim()));
  return [...lines, ...elements, lines.join(','), lines.join(', ')];
}

function compileValueTest(match: IntentionHeaderMatch): (value: string) => boolean {
  const fold = (text: string): string => (match.IgnoreCase ? text.toLowerCase() : text);
  const wanted = fold(match.Exact || match.Prefix || match.Suffix || match.Contains);
  if (match.Exact !== '') return (value) => fold(value) === wanted;
  if (match.Prefix !== '') return (value) => fold(value).startsWith(wanted);
  if (match.Suffix !== '') return (value) => fold(value).endsWith(wanted);
  if (match.Contains !== '') return (value) => fold(value).includes(wanted);
  const regex = compileRegex(match.Regex);
  return (value) => regex.matchesWhole(value);
}
