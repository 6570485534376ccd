import type { EdgeFilters, HeaderModifiers } from '@lictor/protocol/internal';

/**
 * Applies `upper` on top of `lower`. The header modifiers of `upper` run last, and its rewrite, timeouts and retry policy replace those of
 * `lower`.
 */
export function mergeFilters(lower: EdgeFilters, upper: EdgeFilters): EdgeFilters {
  const { NumRetries: _count, RetryOn: _on, RetryOnConnectFailure: _connect, RetryOnStatusCodes: _codes, ...withoutRetries } = lower;
  return {
    ...(upper.NumRetries === undefined ? lower : withoutRetries),
    ...upper,
    ...headerFilters([lower.RequestHeaders, upper.RequestHeaders], [lower.ResponseHeaders, upper.ResponseHeaders]),
  };
}

type Steps = readonly (HeaderModifiers | undefined)[];

/** The filters that have the effect of these modifiers, one after the other. */
export function headerFilters(request: Steps, response: Steps): EdgeFilters {
  return {
    ...(request.some(Boolean) && { RequestHeaders: mergeModifiers(request) }),
    ...(response.some(Boolean) && { ResponseHeaders: mergeModifiers(response) }),
  };
}

/** Merges successive modifiers into one. No header is both set and added in the result, so it does not matter which a proxy does first. */
function mergeModifiers(steps: Steps): HeaderModifiers {
  const removed = new Set<string>();
  const changes = new Map<string, { readonly action: 'Add' | 'Set'; readonly values: readonly string[] }>();
  for (const { Remove = [], Set, Add, MoreCookies = [] } of steps.filter((step) => step !== undefined)) {
    for (const name of Remove.map((each) => each.toLowerCase())) {
      removed.add(name);
      changes.delete(name);
    }
    for (const [name, value] of effectiveHeaders(Set)) changes.set(name, { action: 'Set', values: [value] });
    for (const [name, value] of [...effectiveHeaders(Add), ...MoreCookies.map((cookie) => ['set-cookie', cookie] as const)]) {
      const { action = 'Add', values = [] } = changes.get(name) ?? {};
      changes.set(name, { action, values: [...values, value] });
    }
  }
  const linesTo = (wanted: 'Add' | 'Set'): Record<string, string> =>
    Object.fromEntries([...changes].flatMap(([name, { action, values }]) => (action === wanted ? [[name, firstLine(name, values)]] : [])));
  const MoreCookies = changes.get('set-cookie')?.values.slice(1) ?? [];
  return { Add: linesTo('Add'), Set: linesTo('Set'), Remove: [...removed], ...(MoreCookies.length > 0 && { MoreCookies }) };
}

/** Joins the values of a header. Cookies are the exception to lists with commas (RFC 6265 sections 3 and 4.2.1). */
function firstLine(name: string, values: readonly string[]): string {
  return name === 'set-cookie' ? values[0]! : values.join(name === 'cookie' ? '; ' : ',');
}

/** Returns headers with lower-case names. It drops empty values, which proxies ignore, and the name `__proto__`, which RPCs refuse. */
function effectiveHeaders(values: HeaderModifiers['Add'] = {}): (readonly [string, string])[] {
  return Object.entries(values)
    .map(([name, value]) => [name.toLowerCase(), value] as const)
    .filter(([name, value]) => name !== '__proto__' && value !== '');
}
