import type { ClientRequest, OutgoingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
import { lookupHost } from './network/resolve.ts';
import { proxyAuthorization, webProxyFor } from './web-proxy.ts';

export interface OutsideRequestOptions
  extends Omit<RequestOptions, 'agent' | 'host' | 'hostname' | 'port' | 'path' | 'protocol' | 'headers'> {
  /** Headers by lower-case name. */
  readonly headers: OutgoingHttpHeaders;
}

/**
 * One request to an outside service (a health endpoint, a webhook, a container engine) on a connection of its own, through the machine's web
 * proxy where `webProxyFor` names one. The caller ends the request.
 * @throws Error when the proxy's variable cannot be used
 */
export function requestOutside(url: URL, options: OutsideRequestOptions): ClientRequest {
  const proxy = webProxyFor(url);
  if (proxy === undefined) return httpModule(url.protocol).request(url, { lookup: lookupHost, ...options, agent: false });
  // The proxy resolves the target's name, so the caller's lookup does not apply.
  const proxied = { ...options, lookup: lookupHost };
  if (url.protocol === 'https:') {
    const { Agent, request } = process.getBuiltinModule('node:https');
    return request(url, { ...proxied, agent: new Agent({ keepAlive: false, ...tunnelThrough(proxy) }) });
  }
  const { servername: _servername, ...rest } = proxied;
  const credentials = url.username === '' ? {} : { auth: `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}` };
  return httpModule(proxy.protocol).request({
    ...credentials,
    ...rest,
    ...forwardThrough(proxy, url.host, `${url.pathname}${url.search}`, options.headers),
    agent: false,
  });
}

/**
 * The connection and path for a plain HTTP request through a proxy, which needs the target in absolute form (RFC 9112, section 3.2.2). The
 * path is kept unchanged: a URL would remove `..`, which can be part of a key.
 */
export function forwardThrough(
  proxy: URL,
  authority: string,
  path: string,
  headers: OutgoingHttpHeaders,
): { readonly host: string; readonly port: number; readonly path: string; readonly headers: OutgoingHttpHeaders } {
  const authorization = proxyAuthorization(proxy);
  // A Host header set by the caller takes precedence, as in Go. Proxies use only the request line.
  const host = String(headers['host'] ?? authority);
  return {
    host: proxy.hostname.replace(/^\[|\]$/g, ''),
    port: Number(proxy.port || (proxy.protocol === 'https:' ? 443 : 80)),
    path: `http://${host}${path}`,
    headers: { ...headers, host, ...(authorization !== undefined && { 'proxy-authorization': authorization }) },
  };
}

/**
 * Options for an agent of node:https that reaches every target with CONNECT through `proxy`. They omit NO_PROXY, because `webProxyFor` has
 * already applied it.
 */
export function tunnelThrough(proxy: URL): { readonly proxyEnv: Readonly<Record<string, string>> } {
  return { proxyEnv: { https_proxy: proxy.href } };
}

/** Loads the module on demand, because loading TLS takes longer than a short command runs. */
function httpModule(protocol: string): Pick<typeof import('node:http'), 'request'> {
  return process.getBuiltinModule(protocol === 'https:' ? 'node:https' : 'node:http');
}
