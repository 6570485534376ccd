import { isIP } from 'node:net';
import { parseHostPortOr } from '@lictor/base';
import type { RequestMessage } from '../exchange.ts';

const JSON_TYPE = /^application\/json\s*(?:;|$)/i;

/**
 * Whether a page of another origin has made a browser send this write (CSRF). Browsers send `Sec-Fetch-Site` only to HTTPS and loopback URLs,
 * and `Origin` with every write.
 * @param allowedOrigin The configured value of `Access-Control-Allow-Origin`
 */
export function isForgedByPage(message: RequestMessage, allowedOrigin: string | undefined): boolean {
  const { origin, host = '', 'sec-fetch-site': site } = message.headers;
  if (allowedOrigin !== undefined && (allowedOrigin === '*' || origin === undefined || origin === allowedOrigin)) return false;
  if (site === 'cross-site' && allowedOrigin === undefined) return true;
  if (site === 'same-origin' || origin === undefined || needsPreflight(message)) return false;
  return URL.parse(origin)?.host !== host.toLowerCase();
}

/**
 * Whether a browser asks for permission before it sends this request to another origin. Such a request needs no comparison of `Origin` and
 * `Host`, which would fail behind a reverse proxy that rewrites `Host`.
 */
function needsPreflight({ method, headers }: RequestMessage): boolean {
  return method !== 'POST' || headers['x-consul-token'] !== undefined || JSON_TYPE.test(headers['content-type'] ?? '');
}

/**
 * Applies `http_config.allowed_hosts`, which stops a page whose owner points its name at the agent (DNS rebinding). No page can do that
 * with an IP address, a Unix socket, or HTTPS, where the browser checks the name against the certificate.
 */
export function isHostAllowed({ headers, socket }: RequestMessage, allowedHosts: readonly string[]): boolean {
  if (allowedHosts.length === 0 || 'encrypted' in socket || isUnixSocket(socket)) return true;
  const host = nameOf(headers.host ?? '');
  if (host === '' || isIP(host) !== 0) return true;
  return allowedHosts.map(nameOf).some((allowed) => (allowed.startsWith('*.') ? host.endsWith(allowed.slice(1)) : host === allowed));
}

/** A TCP socket loses its remote address when the client resets it, and keeps its local one until it is destroyed. */
function isUnixSocket(socket: RequestMessage['socket']): boolean {
  return socket.localAddress === undefined && !socket.destroyed;
}

function nameOf(authority: string): string {
  return parseHostPortOr(authority, 0).host.toLowerCase().replace(/\.$/, '');
}
