/** Returns the URL of a path below `base`, with those parameters that are not empty. */
export function urlBelow(base: URL, segments: readonly string[], parameters: Readonly<Record<string, string | undefined>> = {}): URL {
  const url = new URL(base);
  url.pathname = [base.pathname.replace(/\/$/, ''), ...segments.map(encodeURIComponent)].join('/');
  for (const [name, value] of Object.entries(parameters)) if (value) url.searchParams.set(name, value);
  return url;
}
