import { quoteRegex } from '@lictor/mesh/internal';

// A hostname here is a name, a wildcard such as `*.example.com`, or `*` for a listener or route that states none.

export const EVERY_HOST = '*';

export function isWildcard(hostname: string): boolean {
  return hostname.startsWith('*');
}

/** Whether `wide` matches every host that `narrow` matches. A wildcard stands for one or more labels. */
export function covers(wide: string, narrow: string): boolean {
  return isWildcard(wide) ? narrow.endsWith(wide.slice(1)) : wide === narrow;
}

/** Returns the hostnames that both a listener and a route match. */
export function intersect(ofListener: string, ofRoute: readonly string[] = []): string[] {
  if (ofRoute.length === 0) return [ofListener];
  return ofRoute.flatMap((hostname) => (covers(ofListener, hostname) ? hostname : covers(hostname, ofListener) ? ofListener : []));
}

/** Returns those of `hostnames` that match a proper part of what `wide` matches. */
export function narrowerThan(wide: string, hostnames: Iterable<string>): string[] {
  return [...hostnames].filter((hostname) => hostname !== wide && covers(wide, hostname));
}

/** Returns a regular expression for the header `:authority` of the requests to a hostname, with any port. */
export function authorityRegexOf(hostname: string): string {
  const host = isWildcard(hostname) ? `.+${quoteRegex(hostname.slice(1))}` : quoteRegex(hostname);
  return String.raw`(?i)${host}(?::\d+)?`;
}
