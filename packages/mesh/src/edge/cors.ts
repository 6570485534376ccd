import type { EdgeFilters, EdgeRule, HeaderModifiers, RouteValueMatch } from '@lictor/protocol/internal';
import { CORS_ORIGIN, type CorsFilter } from '../config-entry/kinds/http-route.ts';
import { quoteRegex } from '../regex.ts';
import { headerFilters } from './filters.ts';
import { SCHEME_PORTS } from './hosts.ts';

const REQUESTED_METHOD = 'access-control-request-method';
const REQUESTED_HEADERS = 'access-control-request-headers';
/** The answer depends on the origin also when that is not allowed, which a cache has to know. */
const VARIES: HeaderModifiers = { Add: { vary: 'origin' } };

/**
 * Returns the rules that give a rule its CORS filter: two that answer preflight requests, and two that serve the others, each for the allowed
 * origins and then for all. They need only matches and headers, so the built-in proxy and Envoy cannot differ.
 */
export function withCors(rule: EdgeRule, cors: CorsFilter | undefined): readonly EdgeRule[] {
  if (cors === undefined) return [rule];
  const { Methods, Header = [], ...conditions } = rule.Match;
  // A preflight request belongs to the rule of the request that it announces.
  const announced = { Name: REQUESTED_METHOD, ...(Methods ? { Regex: Methods.join('|') } : { Present: true }) };
  const preflight = (origin: RouteValueMatch, ResponseHeaders: HeaderModifiers): EdgeRule => ({
    Match: { ...conditions, Methods: ['OPTIONS'], Header: [...Header, announced, origin] },
    Backends: [],
    Preflight: { ResponseHeaders },
  });
  const refusal = preflight({ Name: 'origin', Present: true }, VARIES);
  const plain = withResponseHeaders(rule, VARIES);
  if (cors.AllowOrigins.length === 0) return [refusal, plain];

  const allowed = { Name: 'origin', Regex: `(?i)${cors.AllowOrigins.map(originRegexOf).join('|')}` };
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
  return [
    preflight(allowed, { Set: { ...granted, ...permitted, vary: ['origin', REQUESTED_METHOD, REQUESTED_HEADERS].join() } }),
    refusal,
    withResponseHeaders({ ...rule, Match: { ...rule.Match, Header: [...Header, allowed] } }, { ...VARIES, Set: granted }),
    plain,
  ];
}

/** Browsers take `*` literally in a request with credentials, so a wildcard repeats what the request has asked for. */
function listHeader(name: string, items: readonly string[], asked?: string): Record<string, string> {
  if (items.length === 0) return {};
  return { [name]: asked !== undefined && items.includes('*') ? `%REQ(${asked})%` : items.join(', ') };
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
