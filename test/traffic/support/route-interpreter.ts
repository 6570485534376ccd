/**
 * A naive interpreter of a gateway's rule and a service's router, written from the manual. It applies one filter after the other to one
 * request, and shares no code with the route compiler.
 */

export type Lines = readonly (readonly [name: string, value: string])[];

export interface Modifier {
  readonly Add?: Record<string, string>;
  readonly Set?: Record<string, string>;
  readonly Remove?: readonly string[];
}

export interface RuleMatch {
  readonly Path: { readonly Match: 'prefix' | 'exact' | 'regex'; readonly Value: string };
  readonly Method?: string;
  readonly Headers?: readonly { Match: 'exact' | 'suffix' | 'present'; Name: string; Value?: string; Invert?: boolean }[];
}

export interface RuleFilters {
  readonly Headers?: readonly Modifier[];
  readonly URLRewrite?: { readonly Path?: string; readonly Hostname?: string };
  readonly Redirect?: { readonly Scheme: string; readonly Hostname: string; readonly Path?: string };
  readonly CORS?: { readonly AllowOrigins: readonly string[]; readonly AllowCredentials: boolean; readonly ExposeHeaders: readonly ['*'] };
  readonly Mirrors?: readonly object[];
}

export interface RouterMatch {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly CaseInsensitive?: boolean;
  readonly Methods?: readonly string[];
  readonly Header?: readonly { readonly Name: string; readonly Exact: string }[];
}

export interface RouterFilters {
  /** `PathRewrite` after a regular expression, and otherwise `PrefixRewrite`. */
  readonly Rewrite?: string;
  readonly HostRewrite?: string;
  readonly RequestHeaders?: Modifier;
  readonly ResponseHeaders?: Modifier;
  readonly Redirect?: { readonly Scheme: string; readonly Hostname: string };
}

/** One rule, and behind it a router whose only route leads to the application `routed`. Its default route leads to `default`. */
export interface Setup {
  readonly match: RuleMatch;
  readonly filters: RuleFilters;
  readonly responseFilters: readonly Modifier[];
  readonly routerMatch: RouterMatch;
  readonly router: RouterFilters;
}

export interface Request {
  readonly method: string;
  readonly host: string;
  readonly path: string;
  readonly headers: Lines;
}

export interface Outcome {
  readonly status: number;
  readonly headers: Lines;
  /** The URL of a redirect, without its query. */
  readonly location?: string;
  readonly app?: string;
  readonly received?: Request;
  /** The request that a mirror gets, before its host is marked as that of a copy. */
  readonly copy?: Request | undefined;
  /** Whether a script of the request's origin may read the response, with all its headers. */
  readonly isReadable?: boolean;
}

export function interpret(setup: Setup, request: Request): Outcome {
  const { match, filters, responseFilters } = setup;
  const rest = matchRule(setup, request);
  if (rest === undefined) return { status: 404, headers: [] };
  const { Redirect, URLRewrite } = filters;
  const replacement = (Redirect ?? URLRewrite)?.Path;
  const path = replacement === undefined ? request.path : (replacement + rest).replace('//', '/');
  const skipsRoute = isSkipped(match, replacement !== undefined, setup);
  const inner = Redirect ? redirect(Redirect, path) : route(setup, { ...request, path }, skipsRoute);
  const edit = (sent: Request): Request => ({
    ...sent,
    host: URLRewrite?.Hostname ?? sent.host,
    headers: (filters.Headers ?? []).reduce(modify, sent.headers),
  });
  return {
    ...inner,
    ...(inner.received && { received: edit(inner.received) }),
    headers: responseFilters.reduce(modify, inner.headers),
    copy: filters.Mirrors && !Redirect ? edit({ ...request, path }) : undefined,
    isReadable: valuesOf(request.headers, 'origin').some((origin) => filters.CORS?.AllowOrigins.includes(origin)),
  };
}

export function valuesOf(lines: Lines, wanted: string): string[] {
  return lines.filter(([name]) => name === wanted).map(([, value]) => value);
}

/** Returns the part of the path that follows the match, or undefined when the rule does not match. */
function matchRule(
  { match: { Path, Method, Headers = [] }, filters }: Setup,
  { method, host, path, headers }: Request,
): string | undefined {
  if (Method !== undefined && Method !== method) return undefined;
  for (const { Match, Name, Value = '', Invert = false } of Headers) {
    const values = Name === ':authority' ? [host] : valuesOf(headers, Name);
    if (values.some((value) => (Match === 'exact' ? value === Value : value.endsWith(Value))) === Invert) return undefined;
  }
  const rest = matchPath(Path.Match, Path.Value, path);
  const needsWholeSegments = (filters.Redirect ?? filters.URLRewrite)?.Path?.endsWith('/');
  return needsWholeSegments && rest && !rest.startsWith('/') ? undefined : rest;
}

function matchPath(kind: string, value: string, path: string, flags = ''): string | undefined {
  const found = new RegExp(`^(?:${value})${kind === 'prefix' ? '' : '$'}`, flags).exec(path);
  return found === null ? undefined : path.slice(found[0].length);
}

/** The manual lists the routes of a router that cannot work behind a rule. */
function isSkipped({ Path }: RuleMatch, isRewritten: boolean, { routerMatch, router }: Setup): boolean {
  if (Path.Match === 'prefix' && isRewritten) return Boolean(routerMatch.PathRegex ?? routerMatch.CaseInsensitive);
  return Path.Match === 'regex' && !isRewritten && Boolean(routerMatch.PathRegex ?? router.Rewrite);
}

function route({ routerMatch, router }: Setup, request: Request, skipsRoute: boolean): Outcome {
  const { PathExact, PathPrefix, PathRegex, CaseInsensitive, Methods = [request.method], Header = [] } = routerMatch;
  const rest = matchPath(
    PathPrefix ? 'prefix' : 'whole',
    PathPrefix ?? PathExact ?? PathRegex ?? '',
    request.path,
    CaseInsensitive ? 'i' : '',
  );
  const hasHeaders = Header.every(({ Name, Exact }) => valuesOf(request.headers, Name).includes(Exact));
  if (skipsRoute || rest === undefined || !hasHeaders || !Methods.includes(request.method)) return serve('default', request);
  const path = router.Rewrite === undefined ? request.path : router.Rewrite + rest;
  const sent = { ...request, path, host: router.HostRewrite ?? request.host, headers: modify(request.headers, router.RequestHeaders) };
  const outcome = router.Redirect ? redirect(router.Redirect, path) : serve('routed', sent);
  return { ...outcome, headers: modify(outcome.headers, router.ResponseHeaders) };
}

function serve(app: string, received: Request): Outcome {
  return { status: 200, headers: [['x-internal', 'yes']], app, received };
}

function redirect({ Scheme, Hostname }: { Scheme: string; Hostname: string }, path: string): Outcome {
  return { status: 302, headers: [], location: `${Scheme}://${Hostname}${path}` };
}

/** An empty value changes nothing. */
function modify(lines: Lines, { Add = {}, Set = {}, Remove = [] }: Modifier = {}): Lines {
  const kept = lines.filter(([name]) => !Remove.includes(name) && !Set[name]);
  return [...kept, ...Object.entries(Set), ...Object.entries(Add)].filter(([, value]) => value !== '');
}
