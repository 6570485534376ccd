import { type HttpRouteRule, quoteRegex } from '@lictor/mesh/internal';
import { type Backend, resolveBackend, UNRESOLVED } from './backends.ts';
import { isProblem, type Problem, unsupported } from './conditions.ts';
import { type EntryFilters, noFilters, translateFilters, withRetry, withRewrite, withTimeouts } from './http-filters.ts';
import { type RankedMatch, translateMatch } from './http-matches.ts';
import {
  type BackendReference,
  type GrpcMatch,
  type GrpcRoute,
  type HttpMatch,
  type HttpRoute,
  type HttpRule,
  namespaceOf,
} from './objects.ts';
import type { Referrer } from './references.ts';
import type { View } from './view.ts';

const ANY_NAME = '[^/]+';

/** What is wrong with the rules of a route, whichever parents it has. */
export interface RuleFindings {
  /** What the gateway cannot do. */
  readonly unsupported: readonly Problem[];
  readonly unresolved: readonly Problem[];
  /** False when every rule has something unsupported. */
  readonly hasUsableRule: boolean;
}

/** A rule of an entry, with one match. Without services or a redirect it answers with the status 500. */
export interface RankedRule extends RankedMatch {
  readonly action: Omit<HttpRouteRule, 'Matches'>;
}

export interface TranslatedHttpRoute extends RuleFindings {
  readonly rules: readonly RankedRule[];
}

type Mirror = HttpRouteRule['Filters']['Mirrors'][number];

interface WeightedBackend {
  /** Undefined when the reference is not resolved. */
  readonly service: Backend | undefined;
  readonly weight: number;
  readonly filters: EntryFilters;
  readonly problems: readonly Problem[];
}

/** Translates the rules of a route. A rule that cannot work keeps its matches, so that its requests fail and reach no wider rule. */
export function translateHttpRoute(view: View, route: HttpRoute, kind: 'HTTPRoute' | 'GRPCRoute'): TranslatedHttpRoute {
  // A route without rules has one for all requests, without backends.
  const given = route.spec.rules?.length ? route.spec.rules : [{}];
  const translated = given.map((rule, at) => translateRule(view, { kind, namespace: namespaceOf(route) }, rule, `spec.rules[${at}]`));
  const problems = translated.flatMap((each) => each.problems);
  return {
    rules: translated.flatMap(({ rules }) => rules),
    unsupported: problems.filter(isUnsupported),
    unresolved: problems.filter((problem) => !isUnsupported(problem)),
    hasUsableRule: translated.some((each) => !each.problems.some(isUnsupported)),
  };
}

/** Returns the HTTPRoute that takes the same calls. Its rules have no timeout, because a call brings its own deadline and may be a stream. */
export function asHttpRoute({ spec, ...route }: GrpcRoute): HttpRoute {
  const rules = (spec.rules ?? []).map(({ matches = [], ...rule }) => ({
    ...rule,
    matches: matches.map(({ method, headers = [] }) => ({ path: grpcPathOf(method), headers })),
    timeouts: { request: '0s' },
  }));
  return { ...route, spec: { ...spec, rules } };
}

function translateRule(view: View, from: Referrer, rule: HttpRule, field: string): { rules: RankedRule[]; problems: Problem[] } {
  const own = translateFilters(view, from.namespace, rule.filters ?? [], field);
  const filters = withTimeouts(withRetry(own.filters, rule), rule, field);
  const matches = (rule.matches?.length ? rule.matches : [{}]).map((each, at) =>
    translateMatch(each, own.rewrite, `${field}.matches[${at}]`),
  );
  const backends = (rule.backendRefs ?? []).map((each, at) => translateBackend(view, from, each, `${field}.backendRefs[${at}]`));
  const mirrors = translateMirrors(view, from, rule, field);
  const absent = Object.entries({ 'retry.backoff': rule.retry?.backoff, sessionPersistence: rule.sessionPersistence }).filter(
    ([, value]) => value,
  );
  const problems = [
    ...own.problems,
    ...[filters, ...matches, ...mirrors].filter(isProblem),
    ...absent.map(([name]) => unsupported(`${field}.${name}`)),
    ...backends.flatMap((backend) => backend.problems),
  ];
  const isDropped = isProblem(filters) || own.problems.length > 0 || problems.some(isUnsupported);
  const Services = own.filters.Filters.Redirect === undefined ? servicesOf(backends) : [];
  const Mirrors = mirrors.flatMap((each) => (isProblem(each) ? [] : each));
  const rules = matches
    .flatMap((each) => (isProblem(each) ? [] : each))
    .map((each) => ({
      ...each,
      action: isDropped ? actionOf([]) : actionOf(Services, withRewrite(filters, each.rewrite), Mirrors),
    }));
  return { rules, problems };
}

export function actionOf(Services: HttpRouteRule['Services'], filters = noFilters(), Mirrors: Mirror[] = []): RankedRule['action'] {
  return { ...filters, Filters: { ...filters.Filters, Mirrors }, Services };
}

/** A mirror that is not resolved is left out, and its rule goes on serving. */
function translateMirrors(view: View, from: Referrer, { filters = [] }: HttpRule, field: string): (Mirror | Problem)[] {
  return filters.flatMap(({ requestMirror }, at) => {
    if (requestMirror === undefined) return [];
    const { backendRef, percent = 100, fraction } = requestMirror;
    const backend = resolveBackend(view, from, backendRef, `${field}.filters[${at}].requestMirror.backendRef`);
    if (backend === UNRESOLVED) return [];
    return isProblem(backend)
      ? backend
      : { ...backend, Percent: fraction ? (100 * fraction.numerator) / (fraction.denominator ?? 100) : percent };
  });
}

function translateBackend(view: View, from: Referrer, reference: BackendReference, field: string): WeightedBackend {
  const service = resolveBackend(view, from, reference, field);
  const { filters, rewrite, problems } = translateFilters(view, from.namespace, reference.filters ?? [], field);
  return {
    service: isProblem(service) || problems.length > 0 ? undefined : service,
    weight: reference.weight ?? 1,
    filters,
    problems: [
      service,
      ...problems,
      (rewrite ?? filters.Filters.Redirect ?? filters.Filters.CORS ?? reference.filters?.find((each) => each.requestMirror)) &&
        unsupported(
          `${field}.filters`,
          'a URLRewrite of the path, a RequestRedirect, a RequestMirror or CORS must be a filter of the rule',
        ),
    ].filter(isProblem),
  };
}

function servicesOf(backends: readonly WeightedBackend[]): HttpRouteRule['Services'] {
  // An entry would take the weight 0 for 1.
  const used = backends.filter(({ weight }) => weight > 0);
  if (used.every(({ service }) => service === undefined)) return [];
  return used.map(({ service, weight: Weight, filters }) =>
    service === undefined ? { ...UNRESOLVED, Weight, ...noFilters() } : { ...service, Weight, ...filters },
  );
}

function isUnsupported({ reason }: Problem): boolean {
  return reason === 'UnsupportedValue';
}

/** The path of a call is `/SERVICE/METHOD`. */
function grpcPathOf({ type = 'Exact', service, method }: GrpcMatch['method'] = {}): NonNullable<HttpMatch['path']> {
  const patternOf = (part: string | undefined): string => (part ? `(?:${part.replaceAll(/^\^|\$$/g, '')})` : ANY_NAME);
  if (type !== 'Exact') return { type, value: `/${patternOf(service)}/${patternOf(method)}` };
  if (!method) return { type: 'PathPrefix', value: `/${service ?? ''}` };
  return service ? { type, value: `/${service}/${method}` } : { type: 'RegularExpression', value: `/${ANY_NAME}/${quoteRegex(method)}` };
}
