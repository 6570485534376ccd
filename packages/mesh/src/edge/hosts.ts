import type { EdgeVirtualHost } from '@lictor/protocol/internal';

/** The port that a URL has when it names none. */
export const SCHEME_PORTS: Readonly<Record<string, number>> = { http: 80, https: 443 };

const PORT = /:\d+$/;

/** Finds the value for a host or server name in Envoy's order: exact, longest `*suffix`, longest `prefix*`, `*`. */
export function createHostTable<T>(patterns: readonly (readonly [pattern: string, value: T])[]): (host: string) => T | undefined {
  const exact = new Map(patterns);
  const longestFirst = patterns.filter(([pattern]) => pattern !== '*').sort(([a], [b]) => b.length - a.length);
  const suffixes = longestFirst.flatMap(([pattern, value]) => (pattern.startsWith('*') ? { text: pattern.slice(1), value } : []));
  const prefixes = longestFirst.flatMap(([pattern, value]) => (pattern.endsWith('*') ? { text: pattern.slice(0, -1), value } : []));
  return (given) => {
    const host = given.toLowerCase();
    return (
      exact.get(host) ??
      suffixes.find(({ text }) => host !== text && host.endsWith(text))?.value ??
      prefixes.find(({ text }) => host !== text && host.startsWith(text))?.value ??
      exact.get('*')
    );
  };
}

/** The hostnames of a route that a listener admits. A route without any takes the listener's. */
export function admittedHostnames(listenerHostname: string, hostnames: readonly string[]): readonly string[] {
  const pattern = listenerHostname.toLowerCase() || '*';
  if (hostnames.length === 0) return [pattern];
  // As in Consul, `*.example.com` also admits a route that names `example.com`.
  const admits = (host: string): boolean => (pattern.startsWith('*') ? `.${host}`.endsWith(pattern.slice(1)) : host === pattern);
  return [...new Set(hostnames.map((host) => host.toLowerCase()))].filter(admits);
}

/**
 * Adds a variant of each domain with the listener's port, as clients send it. A domain stays only with the first virtual host that has it,
 * because Envoy refuses duplicates.
 */
export function completeDomains(hosts: readonly EdgeVirtualHost[], port: number): readonly EdgeVirtualHost[] {
  const claim = createClaims();
  const withPort = (domain: string): string => (PORT.test(domain) || domain.endsWith('*') ? domain : `${domain}:${port}`);
  return hosts
    .map((host) => ({ ...host, Domains: claim(host.Domains) }))
    .map((host) => ({ ...host, Domains: [...host.Domains, ...claim(host.Domains.map(withPort))] }))
    .filter(({ Domains }) => Domains.length > 0);
}

/** Creates a function that lower-cases names and returns only those that it has not returned before. */
export function createClaims(): (names: readonly string[]) => string[] {
  const taken = new Set<string>();
  return (names) => names.map((name) => name.toLowerCase()).filter((name) => !taken.has(name) && taken.add(name));
}

export function withoutPort(host: string): string {
  return host.replace(PORT, '');
}
