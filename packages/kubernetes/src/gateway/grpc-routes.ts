import { quoteRegex } from '@lictor/mesh/internal';
import type { GrpcMatch, GrpcRoute, HttpMatch, HttpRoute } from './objects.ts';

const ANY_NAME = '[^/]+';

/** Returns the HTTPRoute that takes the same calls. Its rules have no timeout, because a call brings its own deadline and may be a stream. */
export function asHttpRoute({ spec, ...route }: GrpcRoute): HttpRoute {
  const rules = (spec.rules ?? []).map(({ matches = [], ...rule }) => ({
    ...rule,
    matches: matches.map(({ method, headers = [] }) => ({ path: pathOf(method), headers })),
    timeouts: { request: '0s' },
  }));
  return { ...route, spec: { ...spec, rules } };
}

/** The path of a call is `/SERVICE/METHOD`. */
function pathOf({ type = 'Exact', service, method }: GrpcMatch['method'] = {}): NonNullable<HttpMatch['path']> {
  const patternOf = (part: string | undefined): string => (part ? `(?:${part.replaceAll(/^\^|\$$/g, '')})` : ANY_NAME);
  if (type !== 'Exact') return { type, value: `/${patternOf(service)}/${patternOf(method)}` };
  if (!method) return { type: 'PathPrefix', value: `/${service ?? ''}` };
  return service ? { type, value: `/${service}/${method}` } : { type: 'RegularExpression', value: `/${ANY_NAME}/${quoteRegex(method)}` };
}
