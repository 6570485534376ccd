import type { ConfigEntry, schema } from '@lictor/protocol';
import { quote, rejected } from '../../problems.ts';
import {
  boolean,
  commonFields,
  integer,
  kept,
  list,
  nanoseconds,
  nullPointer,
  object,
  pointer,
  record,
  string,
  toggle,
} from '../../fields.ts';
import { defineKind } from '../kind.ts';
import { gatewayJwt } from './common.ts';
import { isDomainName, isHttpMethod, validateMeta } from './meta.ts';
import { normaliseParents, resourceReference, status, validateParents } from './resource-reference.ts';
import { gatewayServiceTls } from './tls-parameters.ts';
import { gatewayLimits, validateGatewayLimits } from './upstream-config.ts';

const headerFilters = kept(list(object({ Add: kept(record(string())), Remove: kept(list(string())), Set: kept(record(string())) })));
const processing = object({ HeadersMode: string(), BodyMode: string(), TrailersMode: string(), MaxBodyBytes: integer() });
const extProc = object({
  StatPrefix: string(),
  Mode: string(),
  Overrides: pointer(object({ Processing: pointer(object({ Request: pointer(processing), Response: pointer(processing) })) })),
});
/** `ExtProc`, `ExtAuthz`, `Invert` and a service's `TLS` and `Limits` exist since Consul 2.x. */
const filterFields = {
  Headers: headerFilters,
  URLRewrite: nullPointer(object({ Path: kept(string()) })),
  RetryFilter: nullPointer(
    object({
      NumRetries: kept(integer()),
      RetryOn: kept(list(string())),
      RetryOnStatusCodes: kept(list(integer())),
      RetryOnConnectFailure: kept(boolean()),
    }),
  ),
  TimeoutFilter: nullPointer(object({ RequestTimeout: kept(nanoseconds()), IdleTimeout: kept(nanoseconds()) })),
  JWT: kept(toggle(gatewayJwt)),
  ExtProc: list(extProc),
  ExtAuthz: pointer(object({ Enabled: kept(boolean()) })),
};
const filters = object(filterFields);
/** Consul has no redirects. */
const redirect = object({ Scheme: string(), Hostname: string(), Port: integer(), Path: string(), StatusCode: integer() });
const responseFilters = object({ Headers: headerFilters });
const queryMatch = object({ Match: kept(string()), Name: kept(string()), Value: kept(string()) });
const headerMatch = object({ Match: kept(string()), Name: kept(string()), Value: kept(string()), Invert: boolean() });
const service = object({
  Name: kept(string()),
  Weight: kept(integer()),
  Filters: filters,
  ResponseFilters: responseFilters,
  TLS: pointer(gatewayServiceTls),
  Limits: pointer(gatewayLimits),
});

export const httpRouteSchema = object({
  ...commonFields,
  Parents: kept(list(resourceReference)),
  Rules: kept(
    list(
      object({
        Filters: object({ ...filterFields, Redirect: toggle(redirect) }),
        ResponseFilters: responseFilters,
        Matches: kept(
          list(
            object({
              Headers: kept(list(headerMatch)),
              Method: kept(string()),
              Path: object({ Match: kept(string()), Value: kept(string()) }),
              Query: kept(list(queryMatch)),
            }),
          ),
        ),
        Services: kept(list(service)),
      }),
    ),
  ),
  Hostnames: kept(list(string())),
  Status: status,
});
export type HttpRoute = schema.Infer<typeof httpRouteSchema>;
type Rule = HttpRoute['Rules'][number];
type RouteMatch = Rule['Matches'][number];

const QUERY_MATCHES = ['exact', 'present', 'regex'];
/** Printable ASCII without `#` and `?`. */
export const REDIRECT_PATH = /^(?:\/[!"$->@-~]*)?$/;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const HEADER_MATCHES = ['exact', 'prefix', 'regex', 'suffix', 'present'];

export const httpRoute = defineKind<HttpRoute>({
  kind: 'http-route',
  schema: httpRouteSchema,
  normalise: (entry) => {
    entry.Status = { Conditions: [] };
    normaliseParents(entry.Parents);
    for (const rule of entry.Rules) normaliseRule(rule);
  },
  validate: (entry) => {
    for (const host of entry.Hostnames) {
      if (!isDomainName(host)) throw rejected(`host ${quote(host)} must be a valid DNS hostname`);
      if (host.includes('*')) throw rejected(`host ${quote(host)} must not be a wildcard`);
    }
    validateParents(entry.Parents);
    validateMeta(entry.Meta);
    entry.Rules.forEach((rule, index) => {
      if (rule.Filters.JWT !== undefined) throw rejected('http-route jwt filters are a consul enterprise feature');
      rule.Services.forEach((item, position) => validateGatewayLimits(item.Limits, `Rule[${index}], Services[${position}], Limits: `));
      validateRedirect(rule, `Rule[${index}], Redirect`);
      rule.Matches.forEach((item, position) => validateMatch(item, `Rule[${index}], Match[${position}]`));
    });
  },
});

function normaliseRule(rule: Rule): void {
  for (const item of rule.Matches) {
    item.Method = item.Method.toUpperCase();
    if (item.Path.Match === '') item.Path = { Match: 'prefix', Value: '/' };
  }
  for (const service of rule.Services) if (service.Weight <= 0) service.Weight = 1;
}

export function usesRedirect({ Kind, Rules }: ConfigEntry): boolean {
  return Kind === 'http-route' && (Rules as Partial<Rule>[] | null | undefined)?.some(({ Filters }) => Filters?.Redirect) === true;
}

function validateRedirect({ Filters: { Redirect, URLRewrite }, Services }: Rule, where: string): void {
  if (Redirect === undefined) return;
  const { Scheme, Hostname, Port, Path, StatusCode } = Redirect;
  if (Services.length > 0 || URLRewrite?.Path) throw rejected(`${where} cannot be combined with Services or URLRewrite`);
  if (!['', 'http', 'https'].includes(Scheme)) throw rejected(`${where}, Scheme should be http or https`);
  if (!/^[\w.-]{0,253}$/.test(Hostname)) throw rejected(`${where}, Hostname ${quote(Hostname)} must be a DNS hostname without a port`);
  if (Port < 0 || Port > 65_535) throw rejected(`${where}, Port must be from 1 to 65535`);
  if (!REDIRECT_PATH.test(Path)) throw rejected(`${where}, Path must be a path in printable ASCII, without a query`);
  if (StatusCode !== 0 && !REDIRECT_STATUSES.includes(StatusCode))
    throw rejected(`${where}, StatusCode should be one of ${REDIRECT_STATUSES.join(', ')}`);
}

function validateMatch(item: RouteMatch, where: string): void {
  if (item.Method !== '' && !isHttpMethod(item.Method)) throw rejected(`${where}, Method contains an invalid method ${quote(item.Method)}`);
  item.Query.forEach((query, index) => {
    if (query.Name === '') throw rejected(`${where}, Query[${index}], missing required Name field`);
    if (!QUERY_MATCHES.includes(query.Match))
      throw rejected(`${where}, Query[${index}], match type should be one of present, exact, or regex`);
  });
  item.Headers.forEach((header, index) => {
    if (header.Name === '') throw rejected(`${where}, Headers[${index}], missing required Name field`);
    if (!HEADER_MATCHES.includes(header.Match)) {
      throw rejected(`${where}, Headers[${index}], match type should be one of present, exact, prefix, suffix, or regex`);
    }
  });
  const { Match: kind, Value: value } = item.Path;
  if (kind !== 'exact' && kind !== 'prefix' && kind !== 'regex')
    throw rejected(`${where}, Path, match type should be one of exact, prefix, or regex`);
  if (kind !== 'regex' && !value.startsWith('/'))
    throw rejected(`${where}, Path, ${kind} type match doesn't start with '/': ${quote(value)}`);
}
