import { escapeFormat, NS_PER_MS, routeRedirectOf, spellRoutePath, type Warn } from '@lictor/mesh/internal';
import {
  type ChainDestination,
  type ChainLoadBalancer,
  type EdgeRedirect,
  type HeaderModifiers,
  parseDuration,
  type RouteMatch,
  type RouteValueMatch,
  type ServiceRoute,
} from '@lictor/protocol/internal';
import type { ProtoMessage, Route } from '../proto/index.ts';
import { maybeDuration, protoCount } from './resource-set.ts';
import type { EnvoyUpstream } from './upstream.ts';

export type RouteAction = NonNullable<Route['route']>;
type HeaderEdits = Pick<Route, `${'request' | 'response'}_headers_to_${'add' | 'remove'}`>;

/** Envoy refuses all routes when one of them changes such a header. */
const FIXED_HEADER = /^(:|host$|$)/i;
const MAX_VALUE_BYTES = 16_384;
/** A split can exceed 100% when another is negative. With this limit the weights of 10,000 splits still fit into 32 bits. */
const MAX_WEIGHT = 4000;

const REDIRECT_CODES = {
  301: 'MOVED_PERMANENTLY',
  302: 'FOUND',
  303: 'SEE_OTHER',
  307: 'TEMPORARY_REDIRECT',
  308: 'PERMANENT_REDIRECT',
} as const;
const HOST_WITH_PORT = { Name: ':authority', Regex: String.raw`.*:\d+` };

/** The routes of an upstream's chain, of which the last matches every request. It adds their clusters. */
export function chainRoutes(upstream: EnvoyUpstream): readonly Route[] {
  const { Nodes, StartNode } = upstream.chain;
  const start = Nodes[StartNode]!;
  if (start.Type === 'router')
    return start.Routes.flatMap(
      ({ Definition, NextNode }) => answerRoutes(Definition, upstream.warn) ?? routeTo(upstream, NextNode, Definition),
    );
  const timeoutNs = start.Type === 'resolver' ? start.Resolver.RequestTimeout : undefined;
  return [
    { match: { prefix: '/' }, route: { ...actionOf(upstream, StartNode), ...timeoutsOf(upstream, (timeoutNs ?? 0) / NS_PER_MS, 0) } },
  ];
}

function routeTo(upstream: EnvoyUpstream, nodeName: string, { Match, Destination = {} }: ServiceRoute): Route {
  return {
    match: routeMatch(Match?.HTTP),
    route: {
      ...actionOf(upstream, nodeName),
      prefix_rewrite: Destination.PrefixRewrite,
      host_rewrite_literal: Destination.HostRewrite,
      ...timeoutsOf(upstream, parseDuration(Destination.RequestTimeout ?? ''), parseDuration(Destination.IdleTimeout ?? '')),
      retry_policy: retryPolicy(Destination),
    },
    ...headerEdits(Destination, upstream.warn),
  };
}

/** Returns the routes for requests that Envoy answers itself. */
function answerRoutes({ Match, Destination = {} }: ServiceRoute, warn: Warn): readonly Route[] | undefined {
  const [match = {}, redirect, direct] = [Match?.HTTP, routeRedirectOf(Destination), Destination.DirectResponse];
  if (redirect !== undefined) return redirectRoutes(match, redirect, warn);
  return direct && [{ ...directResponse(match, direct.StatusCode), ...headerEdits(Destination, warn) }];
}

/** Envoy can replace the port of a request's host, but not drop it. So only such a request is given a port that is the scheme's. */
export function redirectRoutes(match: RouteMatch, redirect: EdgeRedirect, warn: Warn): readonly Route[] {
  const { StatusCode, Scheme, Hostname, Port, IsDefaultPort, PrefixRewrite } = redirect;
  const redirectTo = (own: RouteMatch, port_redirect: number | undefined): Route => ({
    match: routeMatch(own),
    redirect: {
      response_code: REDIRECT_CODES[StatusCode as keyof typeof REDIRECT_CODES],
      scheme_redirect: Scheme || undefined,
      host_redirect: Hostname || undefined,
      port_redirect,
      [match.PathPrefix === undefined ? 'path_redirect' : 'prefix_rewrite']: PrefixRewrite,
    },
    ...headerEdits(redirect, warn),
  });
  if (IsDefaultPort !== true) return [redirectTo(match, Port || undefined)];
  const withPort = Hostname === '' ? [redirectTo({ ...match, Header: [...(match.Header ?? []), HOST_WITH_PORT] }, Port)] : [];
  return [...withPort, redirectTo(match, undefined)];
}

export function directResponse(match: RouteMatch, status: number): Route {
  return { match: routeMatch(match), direct_response: { status } };
}

/** Envoy takes an absent timeout for its default, and one of 0 for none. */
function timeoutsOf({ settings }: EnvoyUpstream, requestMs = 0, idleMs = 0): RouteAction {
  const unset = settings.disablesDefaultTimeouts ? 0 : undefined;
  return { timeout: maybeDuration(requestMs || unset), idle_timeout: maybeDuration(idleMs || unset) };
}

function actionOf(upstream: EnvoyUpstream, nodeName: string): RouteAction {
  const node = upstream.chain.Nodes[nodeName]!;
  const { mirror, settings } = upstream;
  const common: RouteAction = {
    hash_policy: node.Type === 'router' ? undefined : hashPolicies(node.LoadBalancer),
    ...(mirror && { request_mirror_policies: mirrorPolicies(mirror, settings.mirrorPercent) }),
  };
  if (node.Type !== 'splitter') return { cluster: upstream.addCluster(nodeName), ...common };
  const clusters = node.Splits.map(({ Definition, Weight = 0, NextNode }) => ({
    name: upstream.addCluster(NextNode),
    weight: Math.round(Math.min(Weight, MAX_WEIGHT) * 100),
    ...headerEdits(Definition, upstream.warn),
  }));
  return { weighted_clusters: { clusters }, ...common };
}

export function mirrorPolicies(mirror: EnvoyUpstream | undefined, percent: number): NonNullable<RouteAction['request_mirror_policies']> {
  return mirror === undefined ? [] : [{ cluster: mirror.addCluster(), runtime_fraction: { default_value: fractionOf(percent) } }];
}

export function routeMatch(match: RouteMatch = {}): NonNullable<Route['match']> {
  const { PathExact, PathPrefix, PathRegex, CaseInsensitive, Header = [], QueryParam, Methods = [] } = match;
  const headers: readonly RouteValueMatch[] = Methods.length === 0 ? Header : [...Header, { Name: ':method', Regex: Methods.join('|') }];
  const path = PathExact ? { path: spellRoutePath(PathExact) } : { prefix: spellRoutePath(PathPrefix || '/') };
  return {
    ...(PathRegex ? { safe_regex: { regex: PathRegex } } : path),
    case_sensitive: CaseInsensitive === true ? false : undefined,
    headers: headers.map((header) => ({ ...valueMatch(header), invert_match: header.Invert })),
    query_parameters: QueryParam?.map(valueMatch),
  };
}

function valueMatch({
  Name,
  Present,
  Exact,
  Prefix,
  Suffix,
  Regex,
}: RouteValueMatch): ProtoMessage<'envoy.config.route.v3.QueryParameterMatcher'> {
  if (Present === true) return { name: Name, present_match: true };
  return {
    name: Name,
    string_match: Regex === undefined ? { exact: Exact, prefix: Prefix, suffix: Suffix } : { safe_regex: { regex: Regex } },
  };
}

export function retryPolicy(destination: NonNullable<ServiceRoute['Destination']>): RouteAction['retry_policy'] {
  const { NumRetries, RetryOn = [], RetryOnConnectFailure, RetryOnStatusCodes = [] } = destination;
  const conditions = new Set(RetryOn);
  if (RetryOnConnectFailure === true) conditions.add('connect-failure');
  if (RetryOnStatusCodes.length > 0) conditions.add('retriable-status-codes');
  if (conditions.size === 0 && NumRetries === undefined) return undefined;
  return {
    retry_on: [...conditions].join(),
    num_retries: NumRetries && protoCount(NumRetries),
    retriable_status_codes: RetryOnStatusCodes.map(protoCount),
  };
}

/** The fields with which a route, a weighted cluster or a virtual host changes headers. */
export function headerEdits({ RequestHeaders, ResponseHeaders }: ChainDestination, warn: Warn): HeaderEdits {
  const mayChange = (name: string): boolean => {
    const isUsable = fitsHeader(name) && !FIXED_HEADER.test(name);
    if (!isUsable) warn(`the header ${name} cannot be changed`);
    return isUsable;
  };
  const options = (values: HeaderModifiers['Set'], append_action: 'OVERWRITE_IF_EXISTS_OR_ADD' | 'APPEND_IF_EXISTS_OR_ADD') =>
    Object.entries(values ?? {}).flatMap(([key, written]) => {
      const value = escapeFormat(written);
      const isUsable = fitsHeader(value);
      if (!isUsable) warn(`the header ${key} is not set, because its value has a line break or more than ${MAX_VALUE_BYTES} bytes`);
      return isUsable && mayChange(key) ? { header: { key, value }, append_action } : [];
    });
  const additions = (edits: HeaderModifiers | undefined) =>
    edits && [
      ...options(edits.Set, 'OVERWRITE_IF_EXISTS_OR_ADD'),
      ...options(edits.Add, 'APPEND_IF_EXISTS_OR_ADD'),
      ...(edits.MoreCookies ?? []).flatMap((cookie) => options({ 'set-cookie': cookie }, 'APPEND_IF_EXISTS_OR_ADD')),
    ];
  return {
    request_headers_to_add: additions(RequestHeaders),
    request_headers_to_remove: RequestHeaders?.Remove?.filter(mayChange),
    response_headers_to_add: additions(ResponseHeaders),
    response_headers_to_remove: ResponseHeaders?.Remove?.filter(mayChange),
  };
}

/** Whether Envoy accepts a text as the name or value of a header. */
export function fitsHeader(text: string): boolean {
  return !/[\0\r\n]/.test(text) && Buffer.byteLength(text) <= MAX_VALUE_BYTES;
}

export function hashPolicies(balancer: ChainLoadBalancer | undefined): RouteAction['hash_policy'] {
  const usable = balancer?.HashPolicies?.filter(({ SourceIP, FieldValue }) => SourceIP || (FieldValue && fitsHeader(FieldValue)));
  return usable?.map(({ Field, FieldValue: name, CookieConfig: cookie, SourceIP, Terminal: terminal }) => {
    if (SourceIP === true) return { connection_properties: { source_ip: true }, terminal };
    if (Field === 'header') return { header: { header_name: name }, terminal };
    if (Field === 'query_parameter') return { query_parameter: { name }, terminal };
    // A lifetime of zero makes a session cookie.
    const ttlMs = cookie?.Session === true ? 0 : cookie?.TTL && cookie.TTL / NS_PER_MS;
    return { cookie: { name, path: cookie?.Path, ttl: maybeDuration(ttlMs) }, terminal };
  });
}

export function fractionOf(percent: number): ProtoMessage<'envoy.type.v3.FractionalPercent'> {
  return { numerator: Math.round(percent * 10_000), denominator: 'MILLION' };
}
