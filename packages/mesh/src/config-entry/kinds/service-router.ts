import { rejected, type schema } from '@lictor/protocol/internal';
import { countSet, findMethodsProblem, requireName, validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, duration, integer, kept, list, object, pointer, string, toggle } from '../../fields.ts';
import { quote, rejectedAt, validateAt, validateEach } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { headerModifiers } from './common.ts';
import { HOSTNAME, REDIRECT_PATH, validateLocation } from './http-route.ts';

const split = object({
  Weight: kept(integer()),
  Service: string(),
  ServiceSubset: string(),
  RequestHeaders: pointer(headerModifiers),
  ResponseHeaders: pointer(headerModifiers),
});

/** The fields of a destination that Consul and Lictor 0.2 do not have. */
export const ownDestinationFields = {
  PathRewrite: pointer(string()),
  HostRewrite: pointer(string()),
  Splits: pointer(list(split)),
  Redirect: toggle(object({ Scheme: string(), Hostname: string(), Port: integer(), StatusCode: integer() })),
  DirectResponse: toggle(object({ StatusCode: kept(integer()) })),
};

const entrySchema = object({
  ...commonFields,
  Routes: kept(
    list(
      object({
        Match: pointer(
          object({
            HTTP: pointer(
              object({
                PathExact: string(),
                PathPrefix: string(),
                PathRegex: string(),
                CaseInsensitive: boolean(),
                Header: list(
                  object({
                    Name: kept(string()),
                    Present: boolean(),
                    Exact: string(),
                    Prefix: string(),
                    Suffix: string(),
                    Regex: string(),
                    Invert: boolean(),
                  }),
                ),
                QueryParam: list(object({ Name: kept(string()), Present: boolean(), Exact: string(), Regex: string() })),
                Methods: list(string()),
              }),
            ),
          }),
        ),
        Destination: pointer(
          object({
            Service: string(),
            ServiceSubset: string(),
            Namespace: string(),
            Partition: string(),
            PrefixRewrite: string(),
            RequestTimeout: duration(),
            IdleTimeout: duration(),
            NumRetries: integer(),
            RetryOnConnectFailure: boolean(),
            RetryOn: list(string()),
            RetryOnStatusCodes: list(integer()),
            RequestHeaders: pointer(headerModifiers),
            ResponseHeaders: pointer(headerModifiers),
            ...ownDestinationFields,
          }),
        ),
      }),
    ),
  ),
});
export type ServiceRouter = schema.Infer<typeof entrySchema>;
type Route = ServiceRouter['Routes'][number];
type HttpMatch = NonNullable<NonNullable<Route['Match']>['HTTP']>;

const MAX_SPLITS = 64;
const RETRY_CONDITIONS = [
  '5xx',
  'gateway-error',
  'reset',
  'connect-failure',
  'envoy-ratelimited',
  'retriable-4xx',
  'refused-stream',
  'cancelled',
  'deadline-exceeded',
  'internal',
  'resource-exhausted',
  'unavailable',
];

export const serviceRouter = defineKind({
  kind: 'service-router',
  schema: entrySchema,
  normalise: (entry) => {
    for (const route of entry.Routes) {
      const http = route.Match?.HTTP;
      if (http !== undefined) http.Methods = http.Methods.map((method) => method.toUpperCase());
    }
  },
  validate: (entry) => {
    requireName(entry.Name);
    validateMeta(entry.Meta);
    validateEach('Routes', entry.Routes, (route, index) => validateRoute(route, `Route[${index}]`));
  },
});

function validateRoute(route: Route, where: string): void {
  const http = route.Match?.HTTP;
  validateAt(['Match', 'HTTP'], http, (match) => validateMatch(match, where));
  const destination = route.Destination;
  if (destination === undefined) return;
  const hasPlainPath = http !== undefined && (http.PathExact !== '' || http.PathPrefix !== '');
  if (destination.PrefixRewrite !== '' && !hasPlainPath) {
    throw rejectedAt(['Destination'], `${where} cannot make use of PrefixRewrite without configuring either PathExact or PathPrefix`);
  }
  const unknown = destination.RetryOn.find((condition) => !RETRY_CONDITIONS.includes(condition));
  if (unknown !== undefined) throw rejectedAt(['Destination'], `${where} contains an invalid retry condition: ${quote(unknown)}`);
  validateOwnFields(destination, http, where);
}

function validateOwnFields(destination: NonNullable<Route['Destination']>, http: HttpMatch | undefined, where: string): void {
  const { Service, ServiceSubset, PrefixRewrite, PathRewrite = '', HostRewrite = '', Splits = [], Redirect, DirectResponse } = destination;
  if (countSet(Service + ServiceSubset, Splits.length > 0, Redirect, DirectResponse) > 1)
    throw rejectedAt(['Destination'], `${where} should only contain at most one of Service, Splits, Redirect, or DirectResponse`);
  if (PathRewrite !== '' && !http?.PathRegex)
    throw rejectedAt(['Destination'], `${where} cannot make use of PathRewrite without configuring PathRegex`);
  if (!REDIRECT_PATH.test(PathRewrite))
    throw rejectedAt(['Destination'], `${where} PathRewrite must be a path in printable ASCII, without a query`);
  if (!HOSTNAME.test(HostRewrite)) throw rejected(`${where} HostRewrite ${quote(HostRewrite)} must be a DNS hostname without a port`);
  if (Splits.length > MAX_SPLITS || Splits.some(({ Weight }) => Weight < 1))
    throw rejected(`${where} Splits can have at most ${MAX_SPLITS} items, each with a Weight of at least 1`);
  if (Redirect !== undefined) validateLocation({ ...Redirect, Path: PrefixRewrite }, `${where} Redirect`);
  if (DirectResponse !== undefined && (DirectResponse.StatusCode < 400 || DirectResponse.StatusCode > 599))
    throw rejected(`${where} DirectResponse, StatusCode must be from 400 to 599`);
}

function validateMatch(http: HttpMatch, where: string): void {
  for (const field of ['PathExact', 'PathPrefix'] as const) {
    if (http[field] !== '' && !http[field].startsWith('/'))
      throw rejected(`${where} ${field} doesn't start with '/': ${quote(http[field])}`);
  }
  if (countSet(http.PathExact, http.PathPrefix, http.PathRegex) > 1) {
    throw rejected(`${where} should only contain at most one of PathExact, PathPrefix, or PathRegex`);
  }
  validateEach('Header', http.Header, (header, index) => {
    if (header.Name === '') throw rejected(`${where} Header[${index}] missing required Name field`);
    if (countSet(header.Present, header.Exact, header.Regex, header.Prefix, header.Suffix) !== 1) {
      throw rejected(`${where} Header[${index}] should only contain one of Present, Exact, Prefix, Suffix, or Regex`);
    }
  });
  validateEach('QueryParam', http.QueryParam, (parameter, index) => {
    if (parameter.Name === '') throw rejected(`${where} QueryParam[${index}] missing required Name field`);
    if (countSet(parameter.Present, parameter.Exact, parameter.Regex) !== 1) {
      throw rejected(`${where} QueryParam[${index}] should only contain one of Present, Exact, or Regex`);
    }
  });
  const problem = findMethodsProblem(http.Methods);
  if (problem !== undefined) throw rejected(`${where} Methods ${problem}`);
}
