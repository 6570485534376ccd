import { messageOf } from '@lictor/base';
import type { schema } from '@lictor/protocol/internal';
import { countSet } from '../../field-rules.ts';
import { integer, list, object, string } from '../../fields.ts';
import { type FieldPath, type FieldProblem, fieldProblem } from '../../problems.ts';
import { compileRegex } from '../../regex.ts';

const rate = { RequestsPerSecond: integer(), RequestsMaxBurst: integer() };
const routeSchema = object({ PathExact: string(), PathPrefix: string(), PathRegex: string(), ...rate });
type Route = schema.Infer<typeof routeSchema>;

/** The `RateLimits` of service-defaults, with the fields of Consul Enterprise. */
export const rateLimitsSchema = object({ InstanceLevel: object({ ...rate, Routes: list(routeSchema) }) });
export type RateLimits = schema.Infer<typeof rateLimitsSchema>;

const MAX_ROUTES = 256;

export function findRateLimitProblems({ InstanceLevel: limits }: RateLimits): FieldProblem[] {
  const path = ['RateLimits', 'InstanceLevel'];
  const problems = findRateProblems(limits, limits.RequestsMaxBurst > 0, path);
  if (limits.Routes.length > MAX_ROUTES) return [...problems, fieldProblem([...path, 'Routes'], `must have at most ${MAX_ROUTES} items`)];
  return [...problems, ...limits.Routes.flatMap((route, at) => findRouteProblems(route, [...path, 'Routes', at]))];
}

function findRateProblems(limits: Pick<Route, keyof typeof rate>, isRequired: boolean, path: FieldPath): FieldProblem[] {
  if (limits.RequestsPerSecond < (isRequired ? 1 : 0)) return [fieldProblem([...path, 'RequestsPerSecond'], 'must be greater than 0')];
  return limits.RequestsMaxBurst < 0 ? [fieldProblem([...path, 'RequestsMaxBurst'], 'must not be negative')] : [];
}

function findRouteProblems(route: Route, path: FieldPath): FieldProblem[] {
  const problems = findRateProblems(route, true, path);
  if (countSet(route.PathExact, route.PathPrefix, route.PathRegex) !== 1)
    problems.push(fieldProblem(path, 'PathExact, PathPrefix or PathRegex must be set, and only one of them', '.'));
  for (const field of ['PathExact', 'PathPrefix'] as const)
    if (route[field] !== '' && !route[field].startsWith('/')) problems.push(fieldProblem([...path, field], "must start with '/'"));
  try {
    compileRegex(route.PathRegex);
  } catch (error) {
    problems.push(fieldProblem([...path, 'PathRegex'], `is invalid: ${messageOf(error)}`));
  }
  return problems;
}
