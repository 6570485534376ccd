import { BlockList, isIPv6 } from 'node:net';
import { LictorError } from '@lictor/protocol/internal';
import { badRequest } from '../errors.ts';
import type { RequestMessage } from '../exchange.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { isForgedByPage } from './browser-guards.ts';
import { KV_PATH } from './router.ts';

/** `http_config.allow_write_http_from`: the clients that may use methods that write. With an empty list every client may. */
export interface WriteAccess {
  allows(remoteAddress: string | undefined): boolean;
}

const MAPPED_IPV4 = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;

export function createWriteAccess(cidrs: readonly string[]): WriteAccess {
  if (cidrs.length === 0) return { allows: () => true };
  const list = new BlockList();
  for (const cidr of cidrs) addSubnet(list, cidr);
  return {
    // Unix sockets have no address; their own file mode guards them.
    allows: (remoteAddress) => {
      if (remoteAddress === undefined) return true;
      // A dual-stack listener reports IPv4 clients as ::ffff:a.b.c.d. Both forms are one client (proxy-addr CVE-2026-92395).
      const address = MAPPED_IPV4.exec(remoteAddress)?.[1] ?? remoteAddress;
      return list.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
    },
  };
}

function addSubnet(list: BlockList, cidr: string): void {
  const slash = cidr.lastIndexOf('/');
  const host = slash < 0 ? cidr : cidr.slice(0, slash);
  const mapped = MAPPED_IPV4.exec(host)?.[1];
  const address = mapped ?? host;
  const type = isIPv6(address) ? 'ipv6' : 'ipv4';
  const full = type === 'ipv6' ? 128 : 32;
  const sent = slash < 0 ? full : Number(cidr.slice(slash + 1));
  list.addSubnet(address, mapped !== undefined && slash >= 0 ? Math.max(0, sent - 96) : sent, type);
}

/**
 * True for methods that only read (RFC 9110 section 9.2.1). Only these are redirected: clients repeat a redirected write at the new path,
 * where it may mean something else, such as `DELETE /v1/kv?recurse`, which deletes every key.
 */
export function isSafeMethod(method: string | undefined): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
}

/** The rules for writes, which `HttpSettings` contains. */
export interface WriteRules {
  readonly writeAccess: WriteAccess;
  /** The other origin that the operator allows by a CORS header, or `*`. */
  readonly allowedOrigin: string | undefined;
}

/** Returns the reason to refuse a write from an address or an origin that may not write. */
export function foreignWriteError(message: RequestMessage, rules: WriteRules): LictorError | undefined {
  if (isSafeMethod(message.method)) return undefined;
  if (!rules.writeAccess.allows(message.socket.remoteAddress)) return new LictorError('permission-denied', 'Access is restricted');
  return isForgedByPage(message, rules.allowedOrigin) ? new LictorError('permission-denied', 'Cross-site writes are refused') : undefined;
}

/**
 * Refuses a write to a name that begins with a slash. The two slashes usually come from joining a base URL and a path, and no Go client can
 * read a key that begins with one. A name that really does is written with %2F. @throws LictorError 400
 */
export function refuseLeadingSlash(path: string, { method, pathSuffix, target }: ApiRequest): void {
  if (isSafeMethod(method) || !path.endsWith('/') || !target.routePath.startsWith('/', path.length)) return;
  const [noun, article] = path === KV_PATH ? ['key', 'Key'] : ['name', 'Name'];
  throw badRequest(`Invalid ${noun}. ${article} must not begin with a '/': ${pathSuffix}`);
}
