import type { HttpRouteRule } from '@lictor/mesh/internal';
import { resolveBackend } from './backends.ts';
import { isProblem, type Problem, unsupported } from './conditions.ts';
import { NO_BACKEND } from './entries.ts';
import { type EntryFilters, noFilters, translateFilters, withRewrite, withTimeouts } from './http-filters.ts';
import { type RankedMatch, translateMatch } from './http-matches.ts';
import { type BackendReference, type HttpRoute, type HttpRule, namespaceOf } from './objects.ts';
import type { View } from './view.ts';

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

interface Backend {
  /** Undefined when the reference is not resolved. */
  readonly service: string | undefined;
  readonly weight: number;
  readonly filters: EntryFilters;
  readonly problems: readonly Problem[];
}

/** Translates the rules of a route. A rule that cannot work keeps its matches, so that its requests fail and reach no wider rule. */
export function translateHttpRoute(view: View, route: HttpRoute): TranslatedHttpRoute {
  // A route without rules has one for all requests, without backends.
  const given = route.spec.rules?.length ? route.spec.rules : [{}];
  const translated = given.map((rule, at) => translateRule(view, namespaceOf(route), rule, `spec.rules[${at}]`));
  const problems = translated.flatMap((each) => each.problems);
  return {
    rules: translated.flatMap(({ rules }) => rules),
    unsupported: problems.filter(isUnsupported),
    unresolved: problems.filter((problem) => !isUnsupported(problem)),
    hasUsableRule: translated.some((each) => !each.problems.some(isUnsupported)),
  };
}

function translateRule(view: View, namespace: string, rule: HttpRule, field: string): { rules: RankedRule[]; problems: Problem[] } {
  const own = translateFilters(view, namespace, rule.filters ?? [], field);
  const filters = withTimeouts(own.filters, rule, field);
  const matches = (rule.matches?.length ? rule.matches : [{}]).map((each, at) =>
    translateMatch(each, own.rewrite, `${field}.matches[${at}]`),
  );
  const backends = (rule.backendRefs ?? []).map((each, at) => translateBackend(view, namespace, each, `${field}.backendRefs[${at}]`));
  const absent = (['retry', 'sessionPersistence'] as const).filter((name) => rule[name] !== undefined);
  const problems = [
    ...own.problems,
    ...[filters, ...matches].filter(isProblem),
    ...absent.map((name) => unsupported(`${field}.${name}`)),
    ...backends.flatMap((backend) => backend.problems),
  ];
  const isDropped = isProblem(filters) || own.problems.length > 0 || problems.some(isUnsupported);
  const Services = own.filters.Filters.Redirect === undefined ? servicesOf(backends) : [];
  const rules = matches
    .flatMap((each) => (isProblem(each) ? [] : each))
    .map((each) => ({
      ...each,
      action: isDropped ? { ...noFilters(), Services: [] } : { ...withRewrite(filters, each.rewrite), Services },
    }));
  return { rules, problems };
}

function translateBackend(view: View, namespace: string, reference: BackendReference, field: string): Backend {
  const service = resolveBackend(view, { kind: 'HTTPRoute', namespace }, reference, field);
  const { filters, rewrite, problems } = translateFilters(view, namespace, reference.filters ?? [], field);
  return {
    service: isProblem(service) || problems.length > 0 ? undefined : service,
    weight: reference.weight ?? 1,
    filters,
    problems: [
      service,
      ...problems,
      (rewrite ?? filters.Filters.Redirect ?? filters.Filters.CORS) &&
        unsupported(`${field}.filters`, 'a URLRewrite of the path, a RequestRedirect or CORS must be a filter of the rule'),
    ].filter(isProblem),
  };
}

function servicesOf(backends: readonly Backend[]): HttpRouteRule['Services'] {
  // An entry would take the weight 0 for 1.
  const used = backends.filter(({ weight }) => weight > 0);
  if (used.every(({ service }) => service === undefined)) return [];
  return used.map(({ service, weight: Weight, filters }) =>
    service === undefined ? { Name: NO_BACKEND.Name, Weight, ...noFilters() } : { Name: service, Weight, ...filters },
  );
}

function isUnsupported({ reason }: Problem): boolean {
  return reason === 'UnsupportedValue';
}
