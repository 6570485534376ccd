import type { IntentionHeaderMatch, RouteMatch } from '@lictor/protocol/internal';

export const VALUE_TESTS = { Exact: 'is', Prefix: 'starts with', Suffix: 'ends with', Contains: 'contains', Regex: 'matches' } as const;
export const PATH_TESTS = { PathPrefix: 'starts with', PathExact: 'is', PathRegex: 'matches' } as const;

/** Returns the one of `tests` that a match uses. */
export function testOf<Test extends string>(
  tests: Readonly<Record<Test, string>>,
  match: Partial<Record<NoInfer<Test>, unknown>>,
): Test | undefined {
  return (Object.keys(tests) as Test[]).find((test) => match[test] !== undefined);
}

/** Says which requests a route or a permission matches: `GET /api* and x-debug is 1`. */
export function describeMatch(match: RouteMatch = {}): string {
  const { PathExact, PathPrefix, PathRegex, Methods = [], Header = [], QueryParam = [] } = match;
  const target = PathExact || (PathPrefix && `${PathPrefix}*`) || (PathRegex && `~${PathRegex}`) || '';
  const parts = [
    `${Methods.join(',')} ${target}`.trim(),
    ...Header.map(describeValue),
    ...QueryParam.map((each) => `?${describeValue(each)}`),
  ];
  return parts.filter((part) => part !== '').join(' and ') || 'any request';
}

function describeValue(match: Partial<IntentionHeaderMatch>): string {
  const test = testOf(VALUE_TESTS, match);
  const text = `${match.Name} ${test === undefined ? 'is present' : `${VALUE_TESTS[test]} ${match[test]}`}`;
  return match.Invert ? `not (${text})` : text;
}
