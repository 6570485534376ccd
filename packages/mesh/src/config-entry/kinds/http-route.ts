import { rejected, type schema } from '@lictor/protocol/internal';
import { isDomainName, isHttpMethod, validateMeta } from '../../field-rules.ts';
import {
  boolean,
  commonFields,
  float,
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
import { quote, rejectedAt, validateEach } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { gatewayJwt } from './common.ts';
import { normaliseParents, resourceReference, status, validateParents } from './resource-reference.ts';
import { backendFields, validateBackend } from './route-backend.ts';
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
  URLRewrite: nullPointer(object({ Path: kept(string()), Hostname: string() })),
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
/** Consul has no redirects, no CORS, no mirrors and no `Hostname` in a rewrite. */
const redirect = object({ Scheme: string(), Hostname: string(), Port: integer(), Path: string(), StatusCode: integer() });
const cors = object({
  AllowOrigins: list(string()),
  AllowMethods: list(string()),
  AllowHeaders: list(string()),
  ExposeHeaders: list(string()),
  AllowCredentials: boolean(),
  MaxAge: integer(),
});
const mirror = object({ ...backendFields, Protocol: string(), Percent: pointer(float()) });
const responseFilters = object({ Headers: headerFilters });
const queryMatch = object({ Match: kept(string()), Name: kept(string()), Value: kept(string()) });
const headerMatch = object({ Match: kept(string()), Name: kept(string()), Value: kept(string()), Invert: boolean() });
const service = object({
  ...backendFields,
  Protocol: string(),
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
        Filters: object({ ...filterFields, Redirect: toggle(redirect), CORS: toggle(cors), Mirrors: list(mirror) }),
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
export type CorsFilter = schema.Infer<typeof cors>;
type Rule = HttpRoute['Rules'][number];
type RouteMatch = Rule['Matches'][number];

const QUERY_MATCHES = ['exact', 'present', 'regex'];
/** Printable ASCII without `#` and `?`. */
export const REDIRECT_PATH = /^(?:\/[!"$->@-~]*)?$/;
/** The groups are the scheme, the host and the port. Only `*` alone has none. */
export const CORS_ORIGIN = /^(?:\*|(https?):\/\/(\*|(?:\*\.)?[\w.-]{1,253})(?::(\d{1,5}))?)$/;
const CORS_NAME = /^(?:\*|[\w.-]{1,256})$/;
const MAX_CORS_ITEMS = 64;
const MAX_MIRRORS = 16;
export const HOSTNAME = /^[\w.-]{0,253}$/;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const HEADER_MATCHES = ['exact', 'prefix', 'regex', 'suffix', 'present'];

export const httpRoute = defineKind({
  kind: 'http-route',
  schema: httpRouteSchema,
  normalise: (entry) => {
    entry.Status = { Conditions: [] };
    normaliseParents(entry.Parents);
    for (const rule of entry.Rules) normaliseRule(rule);
  },
  validate: (entry) => {
    for (const host of entry.Hostnames) {
      if (!isDomainName(host)) throw rejectedAt(['Hostnames'], `host ${quote(host)} must be a valid DNS hostname`);
      if (host.includes('*')) throw rejectedAt(['Hostnames'], `host ${quote(host)} must not be a wildcard`);
    }
    validateParents(entry.Parents);
    validateMeta(entry.Meta);
    validateEach('Rules', entry.Rules, (rule, index) => {
      if (rule.Filters.JWT !== undefined) throw rejected('http-route jwt filters are a consul enterprise feature');
      validateEach('Services', rule.Services, (item, position) =>
        validateGatewayLimits(item.Limits, `Rule[${index}], Services[${position}], Limits: `),
      );
      validateEach('Services', rule.Services, (item, position) => validateBackend(item, `Rule[${index}], Services[${position}]`));
      validateMirrors(rule, `Rule[${index}], Mirrors`);
      validateRedirect(rule, `Rule[${index}], Redirect`);
      const problem = [rule, ...rule.Services].map(({ Filters }) => findOwnFilterProblem(Filters)).find(Boolean);
      if (problem !== undefined) throw rejected(`Rule[${index}], ${problem}`);
      validateEach('Matches', rule.Matches, (item, position) => validateMatch(item, `Rule[${index}], Match[${position}]`));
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

/** Checks a rewritten hostname and a CORS filter, whose texts go into headers and regular expressions. */
export function findOwnFilterProblem({ URLRewrite, CORS }: Partial<Rule['Filters']>): string | undefined {
  const { Hostname = '' } = URLRewrite ?? {};
  if (!HOSTNAME.test(Hostname)) return `URLRewrite, Hostname ${quote(Hostname)} must be a DNS hostname without a port`;
  if (CORS === undefined) return undefined;
  for (const field of ['AllowOrigins', 'AllowMethods', 'AllowHeaders', 'ExposeHeaders'] as const) {
    if (CORS[field].length > MAX_CORS_ITEMS) return `CORS, ${field} can have at most ${MAX_CORS_ITEMS} items`;
    const [pattern, form] =
      field === 'AllowOrigins' ? [CORS_ORIGIN, 'an origin such as https://*.example.com:8443'] : [CORS_NAME, 'a name'];
    const wrong = CORS[field].find((item) => !pattern.test(item));
    if (wrong !== undefined) return `CORS, ${field}, ${quote(wrong)} must be * or ${form}`;
  }
  return CORS.MaxAge < 0 ? 'CORS, MaxAge must not be negative' : undefined;
}

function validateMirrors({ Filters: { Mirrors } }: Rule, where: string): void {
  if (Mirrors.length > MAX_MIRRORS) throw rejected(`${where} can have at most ${MAX_MIRRORS} items`);
  for (const [position, item] of Mirrors.entries()) {
    validateBackend(item, `${where}[${position}]`);
    const { Percent = 100 } = item;
    if (!(Percent >= 0 && Percent <= 100)) throw rejected(`${where}[${position}], Percent must be from 0 to 100`);
  }
}

function validateRedirect({ Filters: { Redirect, URLRewrite }, Services }: Rule, where: string): void {
  if (Redirect === undefined) return;
  if (Services.length > 0 || URLRewrite?.Path || URLRewrite?.Hostname)
    throw rejected(`${where} cannot be combined with Services or URLRewrite`);
  validateLocation(Redirect, where);
}

/** Checks where a redirect leads, and its status. */
export function validateLocation({ Scheme, Hostname, Port, Path, StatusCode }: schema.Infer<typeof redirect>, where: string): void {
  if (!['', 'http', 'https'].includes(Scheme)) throw rejected(`${where}, Scheme should be http or https`);
  if (!HOSTNAME.test(Hostname)) throw rejected(`${where}, Hostname ${quote(Hostname)} must be a DNS hostname without a port`);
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
