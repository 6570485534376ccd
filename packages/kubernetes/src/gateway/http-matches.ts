import { findMatchProblem, type HttpRouteRule, quoteRegex } from '@lictor/mesh/internal';
import { type Problem, unsupported } from './conditions.ts';
import type { HttpMatch, PathModifier, ValueMatch } from './objects.ts';

export type EntryMatch = HttpRouteRule['Matches'][number];

/** One match of an entry. */
export interface RankedMatch {
  readonly match: EntryMatch;
  /** The `URLRewrite` of an entry that has the effect of the rule's rewrite after this match. */
  readonly rewrite: string | undefined;
  /** Among matches of one path the specification prefers an exact path, and then a method. A higher tier is preferred. */
  readonly tier: number;
}

const TYPES: ReadonlyMap<string, string> = new Map([
  ['Exact', 'exact'],
  ['RegularExpression', 'regex'],
]);

/** Every request meets this condition. */
const ALWAYS = { Match: 'present', Name: ':method', Value: '', Invert: false };

/** No request meets this match. */
export const NEVER: EntryMatch = { Path: { Match: 'prefix', Value: '/' }, Method: '', Headers: [{ ...ALWAYS, Invert: true }], Query: [] };

/** Returns the matches of an entry that together take the requests of one match of a rule. */
export function translateMatch(given: HttpMatch, rewrite: PathModifier | undefined, field: string): RankedMatch[] | Problem {
  const { path: { type = 'PathPrefix', value = '/' } = {}, headers = [], queryParams = [], method = '' } = given;
  const unknown = [type === 'PathPrefix' ? {} : { type }, ...headers, ...queryParams].find((each) => !TYPES.has(each.type ?? 'Exact'));
  if (unknown !== undefined) return unsupported(field, `the gateway has no match of the type ${unknown.type}`);
  const conditions = {
    Method: method,
    Headers: valueMatchesOf(headers, (name) => name.toLowerCase()).map((each) => ({ ...each, Invert: false })),
    Query: valueMatchesOf(queryParams, (name) => name),
  };
  const tier = 2 * Number(type === 'Exact') + Number(method !== '');
  const paths = type === 'PathPrefix' ? segmentsOf(value, rewrite) : [pathOf(TYPES.get(type) ?? '', value, fullPathOf(rewrite))];
  const matches = paths.map((each) => ({ match: { ...conditions, Path: each.Path }, rewrite: each.rewrite, tier }));
  const refusal = matches.map(({ match }) => findMatchProblem(match)).find(Boolean);
  return refusal === undefined ? matches : unsupported(field, refusal);
}

/**
 * Makes the gateway try rival matches in the order of the specification. Among the matches of one path the gateway prefers the one with the
 * most headers, so a match that must come first gets further headers that every request has.
 * @returns a function that gives each of `rivals` its final form
 */
export function rankAmong(rivals: readonly RankedMatch[]): (ranked: RankedMatch) => EntryMatch {
  const paddings = new Map<RankedMatch, number>();
  for (const ofPath of Map.groupBy(rivals, ({ match }) => match.Path.Value).values()) {
    let padding = 0;
    for (const [, ofTier] of [...Map.groupBy(ofPath, ({ tier }) => tier)].sort(([a], [b]) => a - b)) {
      for (const each of ofTier) paddings.set(each, padding);
      padding += 1 + Math.max(...ofTier.map(({ match }) => match.Headers.length));
    }
  }
  return (ranked) => ({
    ...ranked.match,
    Headers: [...ranked.match.Headers, ...Array.from({ length: paddings.get(ranked) ?? 0 }, () => ALWAYS)],
  });
}

/** A prefix matches whole segments in the specification and any text in an entry, so `/a` becomes the path `/a` and the prefix `/a/`. */
function segmentsOf(value: string, rewrite: PathModifier | undefined): ReturnType<typeof pathOf>[] {
  const prefix = withoutLastSlash(value);
  const fullPath = fullPathOf(rewrite);
  const replacement = rewrite?.replacePrefixMatch === undefined ? undefined : withoutLastSlash(rewrite.replacePrefixMatch);
  const itself = pathOf('exact', prefix, replacement === undefined ? fullPath : replacement || '/');
  // An entry replaces the whole path only after a regular expression.
  const below =
    fullPath === undefined
      ? pathOf('prefix', `${prefix}/`, replacement === undefined ? undefined : `${replacement}/`)
      : pathOf('regex', prefix === '' ? '.*' : `${quoteRegex(prefix)}/.*`, fullPath);
  return prefix === '' ? [below] : [itself, below];
}

function pathOf(Match: string, Value: string, rewrite: string | undefined) {
  return { Path: { Match, Value }, rewrite };
}

function fullPathOf(rewrite: PathModifier | undefined): string | undefined {
  return rewrite?.replaceFullPath === '' ? '/' : rewrite?.replaceFullPath;
}

function withoutLastSlash(path: string): string {
  return path.replace(/\/$/, '');
}

/** Of several conditions on one name, only the first counts. */
function valueMatchesOf(given: readonly ValueMatch[], fold: (name: string) => string): EntryMatch['Query'] {
  return given
    .filter((each) => each === given.find(({ name }) => fold(name) === fold(each.name)))
    .map(({ type = 'Exact', name, value }) => ({ Match: TYPES.get(type) ?? '', Name: name, Value: value }));
}
