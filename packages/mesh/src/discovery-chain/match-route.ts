import type { RouteMatch, RouteValueMatch } from '@lictor/protocol';
import { type CanonicalRequest, spellRulePath } from '../canonical-request/index.ts';
import { compileRegex } from '../regex.ts';

type Condition = (request: CanonicalRequest) => boolean;

/**
 * Compiles the conditions of a service-router's route, with the meaning that they have in Envoy. All of them must hold.
 * @throws Error for a regular expression that does not compile
 */
export function compileRouteMatch(match: RouteMatch | undefined): (request: CanonicalRequest) => boolean {
  const { Header = [], QueryParam = [], Methods = [] } = match ?? {};
  const conditions = [pathCondition(match ?? {}), ...Header.map(headerCondition), ...QueryParam.map(queryCondition)];
  if (Methods.length > 0) conditions.push(({ method }) => Methods.includes(method));
  return (request) => conditions.every((holds) => holds(request));
}

function pathCondition({ PathExact, PathPrefix = '/', PathRegex, CaseInsensitive = false }: RouteMatch): Condition {
  if (PathRegex !== undefined) {
    const regex = compileRegex(PathRegex);
    return ({ path }) => regex.matchesWhole(path);
  }
  const fold = (text: string): string => (CaseInsensitive ? text.toLowerCase() : text);
  const wanted = fold(spellRulePath(PathExact ?? PathPrefix));
  if (PathExact !== undefined) return ({ path }) => fold(path) === wanted;
  // The default route has to take `OPTIONS *`, too.
  return wanted === '/' ? () => true : ({ path }) => fold(path).startsWith(wanted);
}

/** An absent header satisfies only an inverted `Present`. */
function headerCondition(match: RouteValueMatch): Condition {
  const { Present = false, Invert = false } = match;
  const name = match.Name.toLowerCase();
  const test = valueTest(match);
  return (request) => {
    const value = headerValue(request, name);
    return value === undefined ? Present && Invert : test(value) !== Invert;
  };
}

function headerValue({ method, path, query, headers }: CanonicalRequest, name: string): string | undefined {
  if (name === ':method') return method;
  if (name === ':path') return path + query;
  return headers.get(name === ':authority' ? 'host' : name)?.join(',');
}

/** The first parameter of the name counts, and it is not decoded. */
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
