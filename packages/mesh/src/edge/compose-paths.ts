import type { RouteMatch } from '@lictor/protocol/internal';
import { compileRouteMatch, spellRoutePath } from '../discovery-chain/match-route.ts';
import { quoteRegex } from '../regex.ts';

/** A path condition, and the text that replaces the matched part of the path. */
export interface PathStep {
  readonly match: RouteMatch;
  readonly rewrite: string | undefined;
}

/**
 * `disjoint` means that no path passes both steps. `inexpressible` means that some may, but no single Envoy route has the effect of both.
 */
type Composed = PathStep | 'disjoint' | 'inexpressible';

/**
 * Returns one step with the effect of `outer` followed by `inner`. Only their path conditions are considered. The result may have a
 * condition on the header `:path`.
 */
export function composePaths(outer: PathStep, inner: PathStep): Composed {
  const { PathExact, PathRegex } = outer.match;
  if (PathExact !== undefined) return afterKnownPath(outer, outer.rewrite ?? literalOf(outer.match), inner);
  if (PathRegex === undefined) return afterPrefix(outer, inner);
  return outer.rewrite === undefined ? afterRegex(PathRegex, inner) : afterKnownPath(outer, outer.rewrite, inner);
}

function afterKnownPath(outer: PathStep, path: string, inner: PathStep): Composed {
  try {
    const matches = compileRouteMatch(pathOnly(inner.match));
    if (!matches({ method: 'GET', path, pathReadings: [path], query: '', headers: new Map() })) return 'disjoint';
  } catch {
    // A stored router may have an invalid regular expression, because servers do not compile it.
    return 'inexpressible';
  }
  return { match: pathOnly(outer.match), rewrite: rewritten(path, inner) ?? outer.rewrite };
}

function afterPrefix(outer: PathStep, inner: PathStep): Composed {
  const prefix = literalOf(outer.match);
  if (inner.match.PathRegex !== undefined || inner.match.CaseInsensitive === true) {
    if (outer.rewrite !== undefined) return 'inexpressible';
    const Header = [{ Name: ':path', Prefix: prefix }];
    return { match: { ...pathOnly(inner.match), ...(prefix !== '/' && { Header }) }, rewrite: inner.rewrite };
  }
  const [forwarded, wanted] = [outer.rewrite ?? prefix, literalOf(inner.match)];
  const isExact = inner.match.PathExact !== undefined;
  if (!wanted.startsWith(forwarded)) return isExact ? 'disjoint' : afterKnownPath(outer, forwarded, inner);
  const sent = prefix + wanted.slice(forwarded.length);
  return { match: isExact ? { PathExact: sent } : { PathPrefix: sent }, rewrite: inner.rewrite ?? (outer.rewrite && wanted) };
}

/**
 * Keeps the rule's regular expression as the path condition. On the header `:path` it could match the query, and so expose paths that the
 * rule does not.
 */
function afterRegex(PathRegex: string, { match, rewrite }: PathStep): Composed {
  if (match.PathRegex !== undefined || rewrite !== undefined) return 'inexpressible';
  if (match.PathExact === undefined && literalOf(match) === '/') return { match: { PathRegex }, rewrite };
  const rest = match.PathExact === undefined ? '.*' : String.raw`(?:\?.*)?`;
  const Regex = (match.CaseInsensitive === true ? '(?i)' : '') + quoteRegex(literalOf(match)) + rest;
  return { match: { PathRegex, Header: [{ Name: ':path', Regex }] }, rewrite };
}

function rewritten(path: string, { match, rewrite }: PathStep): string | undefined {
  // After a regular expression the rewrite replaces the whole path.
  return rewrite === undefined || match.PathRegex !== undefined ? rewrite : rewrite + path.slice(literalOf(match).length);
}

function literalOf({ PathExact, PathPrefix = '/' }: RouteMatch): string {
  return spellRoutePath(PathExact ?? PathPrefix);
}

function pathOnly({ Header: _header, QueryParam: _query, Methods: _methods, ...path }: RouteMatch): RouteMatch {
  return path;
}
