import { type RateLimits, rateLimitsSchema } from '@lictor/mesh/internal';
import { decode } from '@lictor/protocol';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import { type HttpFilter, type Route, type TypedMessage, typed } from '../proto/index.ts';
import { fractionOf, type RouteAction, routeMatch } from './routes.ts';

const FILTER = 'envoy.filters.http.local_ratelimit';

/** The routes to a service, one for each path with a limit of its own, and the filter that enforces `RateLimits`. */
export function limitRates(inbound: InboundSnapshot, route: RouteAction): { filters: readonly HttpFilter[]; routes: readonly Route[] } {
  const rest = { match: { prefix: '/' }, route };
  const written = inbound.ServiceDefaults?.['RateLimits'];
  if (written === undefined) return { filters: [], routes: [rest] };
  const { InstanceLevel } = decode(rateLimitsSchema, written);
  const limited = InstanceLevel.Routes.map((path) => ({
    match: routeMatch(path),
    route,
    typed_per_filter_config: { [FILTER]: bucketOf(path) },
  }));
  return { filters: [{ name: FILTER, typed_config: bucketOf(InstanceLevel) }], routes: [...limited, rest] };
}

function bucketOf({ RequestsPerSecond, RequestsMaxBurst }: Omit<RateLimits['InstanceLevel'], 'Routes'>): TypedMessage {
  const always = { default_value: fractionOf(100) };
  return typed('envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit', {
    stat_prefix: 'inbound',
    ...(RequestsPerSecond > 0 && {
      token_bucket: { max_tokens: RequestsMaxBurst || RequestsPerSecond, tokens_per_fill: RequestsPerSecond, fill_interval: '1s' },
      filter_enabled: always,
      filter_enforced: always,
    }),
  });
}
