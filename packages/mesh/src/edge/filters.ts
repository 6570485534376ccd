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
  const [added, set, removed] = [new Map<string, string>(), new Map<string, string>(), new Set<string>()];
  for (const step of steps) {
    for (const name of (step?.Remove ?? []).map((each) => each.toLowerCase())) {
      removed.add(name);
      added.delete(name);
      set.delete(name);
    }
    for (const [name, value] of inLowerCase(step?.Set)) {
      added.delete(name);
      set.set(name, value);
    }
    for (const [name, value] of inLowerCase(step?.Add)) {
      const values = set.has(name) ? set : added;
      values.set(name, values.has(name) ? `${values.get(name)},${value}` : value);
    }
  }
  return { Add: Object.fromEntries(added), Set: Object.fromEntries(set), Remove: [...removed] };
}

/** Returns headers with lower-case names. A header named `__proto__` is dropped, because RPCs refuse that key. */
function inLowerCase(values: HeaderModifiers['Add'] = {}): (readonly [string, string])[] {
  return Object.entries(values)
    .map(([name, value]) => [name.toLowerCase(), value] as const)
    .filter(([name]) => name !== '__proto__');
}
