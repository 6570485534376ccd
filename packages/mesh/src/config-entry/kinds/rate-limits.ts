import { messageOf } from '@lictor/base';
import type { schema } from '@lictor/protocol/internal';
import { integer, list, object, string } from '../../fields.ts';
import { compileRegex } from '../../regex.ts';

const rate = { RequestsPerSecond: integer(), RequestsMaxBurst: integer() };
const routeSchema = object({ PathExact: string(), PathPrefix: string(), PathRegex: string(), ...rate });
type Route = schema.Infer<typeof routeSchema>;

/** The `RateLimits` of service-defaults, with the fields of Consul Enterprise. */
export const rateLimitsSchema = object({ InstanceLevel: object({ ...rate, Routes: list(routeSchema) }) });
export type RateLimits = schema.Infer<typeof rateLimitsSchema>;

const MAX_ROUTES = 256;

export function findRateLimitProblems({ InstanceLevel: limits }: RateLimits): string[] {
  const problems = findRateProblems(limits, limits.RequestsMaxBurst > 0);
  if (limits.Routes.length > MAX_ROUTES) problems.push(`Routes must have at most ${MAX_ROUTES} items`);
  else problems.push(...limits.Routes.flatMap((route, at) => findRouteProblems(route).map((problem) => `Routes[${at}].${problem}`)));
  return problems.map((problem) => `RateLimits.InstanceLevel.${problem}`);
}

function findRateProblems({ RequestsPerSecond, RequestsMaxBurst }: Pick<Route, keyof typeof rate>, isRequired: boolean): string[] {
  if (RequestsPerSecond < (isRequired ? 1 : 0)) return ['RequestsPerSecond must be greater than 0'];
  return RequestsMaxBurst < 0 ? ['RequestsMaxBurst must not be negative'] : [];
}

function findRouteProblems(route: Route): string[] {
  const problems = findRateProblems(route, true);
  if ([route.PathExact, route.PathPrefix, route.PathRegex].filter((path) => path !== '').length !== 1)
    problems.push('PathExact, PathPrefix or PathRegex must be set, and only one of them');
  for (const field of ['PathExact', 'PathPrefix'] as const)
    if (route[field] !== '' && !route[field].startsWith('/')) problems.push(`${field} must start with '/'`);
  try {
    compileRegex(route.PathRegex);
  } catch (error) {
    problems.push(`PathRegex is invalid: ${messageOf(error)}`);
  }
  return problems;
}
