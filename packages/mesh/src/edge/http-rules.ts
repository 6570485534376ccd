import { messageOf } from '@lictor/base';
import {
  type EdgeFilters,
  type EdgeRedirect,
  type EdgeRule,
  formatDuration,
  HTTP_TOKEN,
  type RouteMatch,
  type RouteValueMatch,
} from '@lictor/protocol/internal';
import { findOwnFilterProblem, type HttpRoute, REDIRECT_PATH } from '../config-entry/kinds/http-route.ts';
import { compileRouteMatch } from '../discovery-chain/match-route.ts';
import { upstreamNameOf } from './backends.ts';
import { withCors } from './cors.ts';
import { headerFilters, mergeFilters } from './filters.ts';
import { SCHEME_PORTS } from './hosts.ts';

export type HttpRouteRule = HttpRoute['Rules'][number];
type Match = HttpRouteRule['Matches'][number];
/** A rule, or one of its services. */
type Filtered = Pick<HttpRouteRule, 'ResponseFilters'> & { readonly Filters: Omit<HttpRouteRule['Filters'], 'Mirrors'> };

export interface RankedRule {
  readonly rule: EdgeRule;
  /** The rule's priority, compared item by item. The rule with the higher number is tried first. */
  readonly rank: readonly number[];
}

const EVERY_REQUEST: Match = { Path: { Match: 'prefix', Value: '/' }, Headers: [], Query: [], Method: '' };
const PATH_FIELDS: Readonly<Record<string, string>> = { exact: 'PathExact', prefix: 'PathPrefix', regex: 'PathRegex' };
const VALUE_FIELDS: Readonly<Record<string, string>> = { exact: 'Exact', prefix: 'Prefix', suffix: 'Suffix', regex: 'Regex' };

/** The rules of a route, one for each of its matches. */
export function rankedRulesOf({ Rules }: Pick<HttpRoute, 'Rules'>): readonly RankedRule[] {
  return Rules.flatMap((rule) => {
    const Mirrors = rule.Filters.Mirrors.map((mirror) => ({ Service: upstreamNameOf(mirror), Percent: mirror.Percent ?? 100 }));
    const Backends = rule.Services.map((service) => ({
      Service: upstreamNameOf(service),
      Weight: service.Weight,
      Filters: mergeFilters(filtersOf(rule), filtersOf(service)),
      ...(Mirrors.length > 0 && { Mirrors }),
    }));
    const action = { Backends, ...redirectOf(rule) };
    return (rule.Matches.length > 0 ? rule.Matches : [EVERY_REQUEST]).flatMap((match) =>
      atSegmentEnd({ Match: routeMatchOf(match), ...action })
        .flatMap((each) => withCors(each, rule.Filters.CORS))
        .map((each) => ({ rule: each, rank: rankOf(match) })),
    );
  });
}

/** Gives a redirect without a port that of its scheme, or else the listener's, as the Gateway API does. */
export function withRedirectPort(rule: EdgeRule, listenerPort: number, listenerScheme: string): EdgeRule {
  const { Redirect } = rule;
  if (Redirect === undefined) return rule;
  const Port = Redirect.Port || (SCHEME_PORTS[Redirect.Scheme] ?? listenerPort);
  return { ...rule, Redirect: { ...Redirect, Port, IsDefaultPort: Port === SCHEME_PORTS[Redirect.Scheme || listenerScheme] } };
}

/** Returns the redirect of a router's route. It has the port 0 when it changes neither scheme nor port. */
export function routeRedirectOf({ Redirect, ...filters }: EdgeFilters = {}): EdgeRedirect | undefined {
  if (Redirect === undefined) return undefined;
  const { Scheme = '', Hostname = '', Port = SCHEME_PORTS[Scheme] ?? 0, StatusCode = 302 } = Redirect;
  return { ...filters, Scheme, Hostname, Port, StatusCode, IsDefaultPort: Port === SCHEME_PORTS[Scheme || 'http'] };
}

export function inOrderOfRank(rules: readonly RankedRule[]): readonly EdgeRule[] {
  const compare = (a: RankedRule, b: RankedRule): number => b.rank.reduce((order, value, at) => order || value - (a.rank[at] ?? 0), 0);
  return rules.toSorted(compare).map(({ rule }) => rule);
}

/**
 * Finds a setting that no proxy can apply. With such a setting, Envoy would refuse all routes of the listener, or a request would skip a
 * check that the route asks for.
 */
export function findUnsupported({ Rules }: HttpRoute): string | undefined {
  for (const [position, rule] of Rules.entries()) {
    const problem = [...rule.Matches.map(findMatchProblem), ...[rule, ...rule.Services].map(findFilterProblem)].find(Boolean);
    if (problem !== undefined) return `Rule[${position}]: ${problem}`;
  }
  return undefined;
}

/** The first three criteria are Consul's. The others break ties in which Consul's order would hide a rule behind a wider one. */
function rankOf({ Path, Headers, Query, Method }: Match): readonly number[] {
  return [Path.Value.length, Headers.length, Query.length, Number(Path.Match === 'exact'), Number(Method !== '')];
}

/**
 * Makes a prefix rewrite respect segment boundaries. A plain rewrite of `/a` to `/b/` would turn `/a/x` into `/b//x`, and `/a../x` into
 * `/b/../x`, which escapes from the path that the rule exposes.
 */
function atSegmentEnd(rule: EdgeRule): readonly EdgeRule[] {
  const { PathPrefix: prefix = '/', ...conditions } = rule.Match;
  const { Redirect } = rule;
  const rewrites = [Redirect, ...rule.Backends.map(({ Filters }) => Filters)];
  if (prefix.endsWith('/') || !rewrites.some((each) => each?.PrefixRewrite?.endsWith('/'))) return [rule];
  const below = <T extends EdgeFilters>(each: T): T => ({ ...each, PrefixRewrite: (each.PrefixRewrite ?? prefix).replace(/\/?$/, '/') });
  const Backends = rule.Backends.map((backend) => ({ ...backend, Filters: below(backend.Filters) }));
  return [
    { ...rule, Match: { ...conditions, PathExact: prefix } },
    { Match: { ...conditions, PathPrefix: `${prefix}/` }, Backends, ...(Redirect && { Redirect: below(Redirect) }) },
  ];
}

function redirectOf({ Filters, ResponseFilters }: HttpRouteRule): Pick<EdgeRule, 'Redirect'> {
  if (Filters.Redirect === undefined) return {};
  const { Path, StatusCode, ...place } = Filters.Redirect;
  return {
    Redirect: {
      ...place,
      StatusCode: StatusCode || 302,
      ...(Path !== '' && { PrefixRewrite: Path }),
      ...headerFilters([], ResponseFilters.Headers),
    },
  };
}

function routeMatchOf({ Path, Headers, Query, Method }: Match): RouteMatch {
  return {
    [PATH_FIELDS[Path.Match] ?? 'PathPrefix']: Path.Value,
    ...(Headers.length > 0 && { Header: Headers.map(valueMatchOf) }),
    ...(Query.length > 0 && { QueryParam: Query.map(valueMatchOf) }),
    ...(Method !== '' && { Methods: [Method] }),
  };
}

function valueMatchOf({ Name, Match: kind, Value, Invert }: Match['Query'][number] & { readonly Invert?: boolean }): RouteValueMatch {
  const field = VALUE_FIELDS[kind];
  return { Name, ...(field === undefined ? { Present: true } : { [field]: Value }), ...(Invert && { Invert }) };
}

function filtersOf({ Filters: { Headers, URLRewrite, RetryFilter, TimeoutFilter }, ResponseFilters }: Filtered): EdgeFilters {
  const { RequestTimeout = 0, IdleTimeout = 0 } = TimeoutFilter ?? {};
  return {
    ...headerFilters(Headers, ResponseFilters.Headers),
    ...(URLRewrite?.Path && { PrefixRewrite: URLRewrite.Path }),
    ...(URLRewrite?.Hostname && { HostRewrite: URLRewrite.Hostname }),
    ...(RetryFilter && { ...RetryFilter, NumRetries: Math.max(1, RetryFilter.NumRetries) }),
    ...(RequestTimeout !== 0 && { RequestTimeout: formatDuration(RequestTimeout) }),
    ...(IdleTimeout !== 0 && { IdleTimeout: formatDuration(IdleTimeout) }),
  };
}

export function findMatchProblem(match: Match): string | undefined {
  const empty = [match.Path, ...match.Headers, ...match.Query].find(
    (each) => each.Value === '' && !['present', 'exact'].includes(each.Match),
  );
  if (empty !== undefined) return `a match of the type ${empty.Match} needs a value`;
  try {
    compileRouteMatch(routeMatchOf(match));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

export function findFilterProblem({ Filters, ResponseFilters }: Filtered): string | undefined {
  if (Filters.JWT !== undefined) return 'the filter JWT is not supported';
  if (Filters.ExtAuthz?.Enabled) return 'the filter ExtAuthz is not supported';
  if (Filters.ExtProc.length > 0) return 'the filter ExtProc is not supported';
  if (!/^(?:\/[!-~]*)?$/.test(Filters.URLRewrite?.Path ?? '')) return 'URLRewrite must be a path in printable ASCII';
  if (!REDIRECT_PATH.test(Filters.Redirect?.Path ?? '')) return 'Redirect must have a path in printable ASCII, without a query';
  const modifiers = [...Filters.Headers, ...ResponseFilters.Headers];
  const fields = modifiers.flatMap((each) => [
    ...Object.entries(each.Add),
    ...Object.entries(each.Set),
    ...each.Remove.map((name) => [name]),
  ]);
  const unusable = fields.find(([name = '', value = '']) => !HTTP_TOKEN.test(name) || /^host$/i.test(name) || /\p{Cc}/u.test(value));
  return unusable ? `the header ${JSON.stringify(unusable[0])} cannot be modified in this way` : findOwnFilterProblem(Filters);
}
