import { isIPv4, isIPv6 } from 'node:net';
import type { HostPort } from '@lictor/base';
import { GossipError } from '../errors.ts';

/**
 * Accepts `host`, `host:port`, `[v6]`, `[v6]:port`, or a bare IPv6 address.
 * @throws GossipError `invalid`
 */
export function parseAddress(text: string, defaultPort: number): HostPort {
  // An IPv6 address has at least two colons. Testing for them first spares most starts the compilation of Node's long pattern.
  if (isIPv4(text) || (/:.*:/.test(text) && isIPv6(text))) return { host: text, port: defaultPort };
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = match?.[3] === undefined ? defaultPort : Number(match[3]);
  if (host === undefined || port > 65_535 || port < 1) throw new GossipError('invalid', `invalid address: ${text}`);
  return { host, port };
}

/** Converts an IPv4 address that a dual-stack socket reports in IPv6 form. */
export function plainIp(ip: string): string {
  return /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(ip)?.[1] ?? ip;
}
