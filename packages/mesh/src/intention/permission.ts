import {
  decode,
  type Intention,
  type IntentionHttpPermission,
  type IntentionJwtRequirement,
  type IntentionPermission,
  intentionPermission,
} from '@lictor/protocol/internal';
import { spellRulePath } from '../canonical-request/canonical-path.ts';
import type { CanonicalRequest } from '../canonical-request/index.ts';
import { compileRegex } from '../regex.ts';
import type { Verdict } from './decision.ts';
import { compileHeaderMatch, type HeaderMatcher } from './header-matcher.ts';

export interface PermissionMatcher {
  readonly action: Verdict;
  matches(request: CanonicalRequest): boolean;
}

type PathMatcher = (request: CanonicalRequest, quantifier: 'any' | 'all') => boolean;

const compiled = new WeakMap<IntentionPermission, PermissionMatcher>();

/**
 * Compiles one L7 permission. A denying permission matches when any interpretation of the request does, an allowing one only when all do,
 * so an ambiguous request never gets more access than a plain one. Matchers are cached by permission object, which is immutable.
 * @throws Error for a permission that cannot be evaluated
 */
export function permissionMatcher(permission: IntentionPermission): PermissionMatcher {
  const known = compiled.get(permission);
  if (known !== undefined) return known;
  // Decode the permission to fill in the fields that JSON omits when they are empty.
  const matcher = compilePermission(decode(intentionPermission, permission));
  compiled.set(permission, matcher);
  return matcher;
}

function compilePermission(permission: IntentionPermission): PermissionMatcher {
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
