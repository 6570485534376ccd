import { findFilterProblem, type HttpRouteRule } from '@lictor/mesh/internal';
import { parseDuration } from '@lictor/protocol/internal';
import { GROUP } from '../common/names.ts';
import { isProblem, Problem, unsupported } from './conditions.ts';
import { findJwtDemand, JWT_UNSUPPORTED } from './consul-objects.ts';
import type { HeaderModifier, HttpFilter, HttpRule, PathModifier, Reference } from './objects.ts';
import { describeKind, describeMissing } from './references.ts';
import type { View } from './view.ts';

export type EntryFilters = Pick<HttpRouteRule, 'ResponseFilters'> & { readonly Filters: Omit<HttpRouteRule['Filters'], 'Mirrors'> };
type Settings = Partial<Pick<EntryFilters['Filters'], 'RetryFilter' | 'TimeoutFilter'>>;

/** In an entry 0 stands for the default timeout, and a negative value for none. */
const NO_TIMEOUT = -1e9;

export interface TranslatedFilters {
  readonly filters: EntryFilters;
  /** The form of a rewritten or redirected path in an entry depends on the match. */
  readonly rewrite: PathModifier | undefined;
  /** A request must not skip a filter, so the rule serves none while there is a problem. */
  readonly problems: readonly Problem[];
}

export function noFilters(): EntryFilters {
  return { Filters: { Headers: [], ExtProc: [] }, ResponseFilters: { Headers: [] } };
}

/** Translates the `filters` of the rule or backend at `field` in a route of `namespace`, apart from mirrors. */
export function translateFilters(view: View, namespace: string, given: readonly HttpFilter[], field: string): TranslatedFilters {
  const filters = noFilters();
  const problems: Problem[] = [];
  let rewrite: PathModifier | undefined;
  for (const [at, filter] of given.entries()) {
    const { type, requestHeaderModifier, responseHeaderModifier, urlRewrite, requestRedirect, cors, extensionRef } = filter;
    const own = `${field}.filters[${at}]`;
    if (requestHeaderModifier !== undefined) filters.Filters.Headers.push(headerFilterOf(requestHeaderModifier));
    else if (responseHeaderModifier !== undefined) filters.ResponseFilters.Headers.push(headerFilterOf(responseHeaderModifier));
    else if (cors !== undefined) filters.Filters.CORS = corsFilterOf(cors);
    else if (urlRewrite !== undefined) {
      if (urlRewrite.hostname !== undefined) filters.Filters.URLRewrite = { Path: '', Hostname: urlRewrite.hostname };
      rewrite = urlRewrite.path;
    } else if (requestRedirect !== undefined) {
      const { scheme: Scheme = '', hostname: Hostname = '', port: Port = 0, statusCode: StatusCode = 302 } = requestRedirect;
      filters.Filters.Redirect = { Scheme, Hostname, Port, StatusCode, Path: '' };
      rewrite = requestRedirect.path;
    } else if (extensionRef !== undefined) {
      const settings = resolveExtension(view, namespace, extensionRef, `${own}.extensionRef`);
      if (isProblem(settings)) problems.push(settings);
      else Object.assign(filters.Filters, settings);
    } else if (filter.requestMirror === undefined) problems.push(unsupported(`${own}.type`, `the gateway has no filter ${type}`));
  }
  const refusal = findFilterProblem(withRewrite(filters, rewrite?.replaceFullPath ?? rewrite?.replacePrefixMatch));
  if (refusal !== undefined) problems.push(unsupported(`${field}.filters`, refusal));
  return { filters, rewrite, problems };
}

export function withRewrite(filters: EntryFilters, Path: string | undefined): EntryFilters {
  if (Path === undefined) return filters;
  const { Redirect, URLRewrite } = filters.Filters;
  const changed = Redirect ? { Redirect: { ...Redirect, Path } } : { URLRewrite: { Hostname: '', ...URLRewrite, Path } };
  return { ...filters, Filters: { ...filters.Filters, ...changed } };
}

/** Adds the `retry` of a rule, which takes precedence over a RouteRetryFilter. */
export function withRetry(filters: EntryFilters, { retry }: HttpRule): EntryFilters {
  const { attempts: NumRetries = 1, codes = [] } = retry ?? { attempts: 0 };
  if (NumRetries < 1) return filters;
  const RetryFilter = { NumRetries, RetryOn: ['reset'], RetryOnStatusCodes: [...codes], RetryOnConnectFailure: true };
  return { ...filters, Filters: { ...filters.Filters, RetryFilter } };
}

/**
 * Adds the `timeouts` of a rule, which take precedence over a RouteTimeoutFilter. The gateway has one timeout for all attempts, so
 * `backendRequest` can stand in for it only when there are no retries.
 */
export function withTimeouts(filters: EntryFilters, { timeouts = {} }: HttpRule, field: string): EntryFilters | Problem {
  const [request, attempt] = [timeouts.request, timeouts.backendRequest].map((text) => (text === undefined ? text : nanosecondsOf(text)));
  if (request === undefined && attempt === undefined) return filters;
  if (attempt && attempt !== request && filters.Filters.RetryFilter !== undefined)
    return unsupported(`${field}.timeouts.backendRequest`, 'the gateway has no timeout for a single attempt of several');
  const TimeoutFilter = { IdleTimeout: 0, ...filters.Filters.TimeoutFilter, RequestTimeout: attempt || request || NO_TIMEOUT };
  return { ...filters, Filters: { ...filters.Filters, TimeoutFilter } };
}

function headerFilterOf({ add = [], set = [], remove = [] }: HeaderModifier): EntryFilters['Filters']['Headers'][number] {
  const recordOf = (headers: typeof add): Record<string, string> => Object.fromEntries(headers.map(({ name, value }) => [name, value]));
  return { Add: recordOf(add), Set: recordOf(set), Remove: [...remove] };
}

function corsFilterOf(cors: NonNullable<HttpFilter['cors']>): NonNullable<EntryFilters['Filters']['CORS']> {
  const { allowOrigins = [], allowMethods = [], allowHeaders = [], exposeHeaders = [], allowCredentials = false, maxAge = 0 } = cors;
  return {
    AllowOrigins: [...allowOrigins],
    AllowMethods: [...allowMethods],
    AllowHeaders: [...allowHeaders],
    ExposeHeaders: [...exposeHeaders],
    AllowCredentials: allowCredentials,
    MaxAge: maxAge,
  };
}

function resolveExtension({ objects }: View, namespace: string, reference: Reference, field: string): Settings | Problem {
  const name = { namespace, name: reference.name };
  const missing = new Problem('BackendNotFound', field, describeMissing(reference.kind ?? '', name));
  switch (describeKind(reference)) {
    case `RouteRetryFilter.${GROUP}`: {
      const filter = objects.RouteRetryFilter.get(name);
      const { numRetries = 0, retryOn = [], retryOnStatusCodes = [], retryOnConnectFailure = false } = filter?.spec ?? {};
      const conditions = {
        RetryOn: [...retryOn],
        RetryOnStatusCodes: [...retryOnStatusCodes],
        RetryOnConnectFailure: retryOnConnectFailure,
      };
      return filter === undefined ? missing : { RetryFilter: { NumRetries: numRetries, ...conditions } };
    }
    case `RouteTimeoutFilter.${GROUP}`: {
      const filter = objects.RouteTimeoutFilter.get(name);
      if (filter === undefined) return missing;
      const [RequestTimeout, IdleTimeout] = [filter.spec?.requestTimeout, filter.spec?.idleTimeout].map((text) =>
        nanosecondsOf(text ?? '0'),
      );
      if (RequestTimeout !== undefined && IdleTimeout !== undefined) return { TimeoutFilter: { RequestTimeout, IdleTimeout } };
      return unsupported(field, `the timeouts of the RouteTimeoutFilter ${name.name} must be durations such as 1m30s`);
    }
    case `RouteAuthFilter.${GROUP}`: {
      const filter = objects.RouteAuthFilter.get(name);
      if (filter === undefined) return missing;
      return findJwtDemand(filter) === undefined ? {} : unsupported(field, JWT_UNSUPPORTED);
    }
    default:
      return new Problem('InvalidKind', field, `the gateway has no filter ${describeKind(reference)}`);
  }
}

function nanosecondsOf(duration: string): number | undefined {
  const ms = parseDuration(duration);
  return ms === undefined ? undefined : Math.round(ms * 1e6);
}
