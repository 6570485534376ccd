import type { EdgeFilters, EdgeRule, HeaderModifiers, RouteMatch, RouteValueMatch } from '@lictor/protocol/internal';
import { CORS_ORIGIN, type CorsFilter } from '../config-entry/kinds/http-route.ts';
import { fitsRegexLimits, quoteRegex } from '../regex.ts';
import { headerFilters } from './filters.ts';
import { SCHEME_PORTS } from './hosts.ts';
import { preflightMatches, REQUESTED_HEADERS, REQUESTED_METHOD } from './preflight.ts';

/** The answer depends on the origin also when that is not allowed, which a cache has to know. */
const VARIES: HeaderModifiers = { Add: { vary: 'origin' } };

/**
 * Returns the rules that give a rule its CORS filter: those that answer preflight requests, and those that serve the others, each for the
 * allowed origins and then for all.
 */
export function withCors(rule: EdgeRule, cors: CorsFilter | undefined): readonly EdgeRule[] {
  if (cors === undefined) return [rule];
  const { certain, possible, served } = preflightMatches(rule.Match);
  // A request that may belong to a later rule is not refused here, because that rule may allow its origin.
  const refusals = preflightRules(certain, { Name: 'origin', Present: true }, VARIES);
  const plain = withResponseHeaders({ ...rule, Match: served }, VARIES);
  if (cors.AllowOrigins.length === 0) return [...refusals, plain];

  const allowed = originMatches(cors.AllowOrigins);
  const granted = {
    'access-control-allow-origin': '%REQ(origin)%',
    ...(cors.AllowCredentials && { 'access-control-allow-credentials': 'true' }),
    ...listHeader('access-control-expose-headers', cors.ExposeHeaders),
  };
  const permitted = {
    ...listHeader('access-control-allow-methods', cors.AllowMethods, REQUESTED_METHOD),
    ...listHeader('access-control-allow-headers', cors.AllowHeaders, REQUESTED_HEADERS),
    'access-control-max-age': String(cors.MaxAge || 5),
  };
  const vary = ['origin', REQUESTED_METHOD, REQUESTED_HEADERS].join();
  return [
    ...allowed.flatMap((origin) => preflightRules([...certain, ...possible], origin, { Set: { ...granted, ...permitted, vary } })),
    ...refusals,
    ...allowed.map((origin) => ({
      ...withResponseHeaders(rule, { ...VARIES, Set: granted }),
      Match: withHeader(served, origin),
      GrantsOrigin: true,
    })),
    plain,
  ];
}

function preflightRules(matches: readonly RouteMatch[], origin: RouteValueMatch, ResponseHeaders: HeaderModifiers): readonly EdgeRule[] {
  return matches.map((match) => ({ Match: withHeader(match, origin), Backends: [], Preflight: { ResponseHeaders } }));
}

function withHeader(match: RouteMatch, condition: RouteValueMatch): RouteMatch {
  return { ...match, Header: [...(match.Header ?? []), condition] };
}

/** Browsers take `*` literally in a request with credentials, so a wildcard repeats what the request has asked for. */
function listHeader(name: string, items: readonly string[], asked?: string): Record<string, string> {
  if (items.length === 0) return {};
  const wildcard = asked === undefined ? '*' : `%REQ(${asked})%`;
  return { [name]: items.includes('*') ? wildcard : items.join(', ') };
}

/** Returns one match for all origins, or several if its expression would be too long for the built-in proxy. */
function originMatches(origins: readonly string[]): readonly RouteValueMatch[] {
  const Regex = `(?i)${origins.map(originRegexOf).join('|')}`;
  if (fitsRegexLimits(Regex)) return [{ Name: 'origin', Regex }];
  const half = Math.ceil(origins.length / 2);
  return [origins.slice(0, half), origins.slice(half)].flatMap(originMatches);
}

function originRegexOf(origin: string): string {
  const [, scheme, host = '', port] = CORS_ORIGIN.exec(origin.toLowerCase()) ?? [];
  if (scheme === undefined) return '.+';
  const usual = String(SCHEME_PORTS[scheme]);
  const hosts = host.startsWith('*') ? `[a-z0-9._-]+${quoteRegex(host.slice(1))}` : quoteRegex(host);
  return `${scheme}://${hosts}${(port ?? usual) === usual ? `(?::${usual})?` : `:${port}`}`;
}

function withResponseHeaders({ Match, Backends, Redirect }: EdgeRule, headers: HeaderModifiers): EdgeRule {
  const edited = <T extends EdgeFilters>(each: T): T => ({ ...each, ...headerFilters([], [each.ResponseHeaders, headers]) });
  return {
    Match,
    Backends: Backends.map((backend) => ({ ...backend, Filters: edited(backend.Filters) })),
    ...(Redirect && { Redirect: edited(Redirect) }),
  };
}
