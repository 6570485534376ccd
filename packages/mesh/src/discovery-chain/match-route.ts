import type { RouteMatch, RouteValueMatch } from '@lictor/protocol/internal';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { compileRegex } from '../regex.ts';

type Condition = (request: CanonicalRequest) => boolean;

/** Envoy joins the lines of these headers with commas when it reads a request. It keeps those of all others apart. */
const JOINED_HEADERS = new Set(
  `accept accept-encoding access-control-request-headers access-control-request-method authentication authorization cache-control cdn-loop
  content-type grpc-accept-encoding grpc-timeout if-match if-modified-since if-none-match if-range if-unmodified-since origin pragma referer
  user-agent via x-client-trace-id x-forwarded-for x-forwarded-host x-forwarded-port x-forwarded-proto x-request-id`.split(/\s+/),
);

/**
 * Compiles the conditions of a service-router's route, with the meaning that they have in Envoy. All of them must hold. Routers pass the path
 * as it was sent, and it is compared byte for byte.
 * @throws Error for a regular expression that does not compile
 */
export function compileRouteMatch(match: RouteMatch | undefined): (request: CanonicalRequest) => boolean {
  const { Header = [], QueryParam = [], Methods = [] } = match ?? {};
  const conditions = [pathCondition(match ?? {}), ...Header.map(headerCondition), ...QueryParam.map(queryCondition)];
  if (Methods.length > 0) conditions.push(({ method }) => Methods.includes(method));
  return (request) => conditions.every((holds) => holds(request));
}

/** The values that routes, hash policies and variables see in the lines of one request header. */
export function headerValuesOf(name: string, lines: readonly string[]): readonly string[] {
  return lines.length > 1 && JOINED_HEADERS.has(name) ? [lines.join(',')] : lines;
}

/** Returns a route's path as it appears in a request. Only the characters that no request may contain are escaped. */
export function spellRoutePath(path: string): string {
  return path.toWellFormed().replace(/[^!-~]+/g, encodeURIComponent);
}

function pathCondition({ PathExact, PathPrefix = '/', PathRegex, CaseInsensitive = false }: RouteMatch): Condition {
  if (PathRegex !== undefined) {
    const regex = compileRegex(PathRegex);
    return ({ path }) => regex.matchesWhole(path);
  }
  const fold = (text: string): string => (CaseInsensitive ? text.toLowerCase() : text);
  const wanted = fold(spellRoutePath(PathExact ?? PathPrefix));
  if (PathExact !== undefined) return ({ path }) => fold(path) === wanted;
  // The default route has to take `OPTIONS *`, too.
  if (wanted === '/') return () => true;
  // Envoy compares a prefix with the whole target, so it may reach into the query.
  return ({ path, query }) => fold(path + query).startsWith(wanted);
}

/** One matching line of a repeated header is enough, and `Invert` asks that none matches. An absent header satisfies only an inverted `Present`. */
function headerCondition(match: RouteValueMatch): Condition {
  const { Present = false, Invert = false } = match;
  const name = match.Name.toLowerCase();
  const test = valueTest(match);
  return (request) => {
    const values = headerValues(request, name);
    return values.length === 0 ? Present && Invert : values.some(test) !== Invert;
  };
}

function headerValues({ method, path, query, headers }: CanonicalRequest, name: string): readonly string[] {
  if (name === ':method') return [method];
  if (name === ':path') return [path + query];
  return headerValuesOf(name, headers.get(name === ':authority' ? 'host' : name) ?? []);
}

/** Only the first query parameter with the name is compared, and its value is not percent-decoded. */
function queryCondition(match: RouteValueMatch): Condition {
  const prefix = `${match.Name}=`;
  const test = valueTest(match);
  return ({ query }) => {
    const parameters = query.slice(1).split('&');
    const found = parameters.find((each) => each === match.Name || each.startsWith(prefix));
    return found !== undefined && test(found.slice(prefix.length));
  };
}

function valueTest({ Exact, Prefix, Suffix, Regex }: RouteValueMatch): (value: string) => boolean {
  if (Exact !== undefined) return (value) => value === Exact;
  if (Prefix !== undefined) return (value) => value.startsWith(Prefix);
  if (Suffix !== undefined) return (value) => value.endsWith(Suffix);
  if (Regex === undefined) return () => true;
  const regex = compileRegex(Regex);
  return (value) => regex.matchesWhole(value);
}
