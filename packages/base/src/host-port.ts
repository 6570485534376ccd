export interface HostPort {
  /** The host, without the brackets of an IPv6 address. */
  readonly host: string;
  readonly port: number;
}

/** Joins to `host:port`, with IPv6 addresses in brackets, like Go's `net.JoinHostPort`. */
export function joinHostPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Splits `host:port` without checking the port. For invalid text it returns the error message of Go's `net.SplitHostPort`. */
export function splitHostPort(text: string): { readonly host: string; readonly port: string } | string {
  const match = /^(?:\[([^\]]*)\]|([^:]*)):([^:]*)$/.exec(text);
  if (match !== null) return { host: match[1] ?? match[2] ?? '', port: match[3] ?? '' };
  return `address ${text}: ${text.includes(':') && !text.endsWith(']') ? 'too many colons in address' : 'missing port in address'}`;
}

/** Parses `host:port` and `[v6]:port`. Returns undefined for any other text. */
export function parseHostPort(text: string): HostPort | undefined {
  const parts = splitHostPort(text);
  if (typeof parts === 'string' || !/^\d{1,5}$/.test(parts.port)) return undefined;
  const port = Number(parts.port);
  return port > 65_535 ? undefined : { host: parts.host, port };
}

/** Like `parseHostPort`, but the port is optional: `host`, `[v6]` and a bare IPv6 address get the default port. */
export function parseHostPortOr(text: string, defaultPort: number): HostPort {
  return parseHostPort(text) ?? { host: text.replace(/^\[|\]$/g, ''), port: defaultPort };
}

/** Converts a mapped address such as `::ffff:10.0.0.1`, by which an IPv6 socket names an IPv4 peer. Other text stays as it is. */
export function plainIp(ip: string): string {
  return ip.replace(/^::ffff:(?=\d+\.)/i, '');
}
