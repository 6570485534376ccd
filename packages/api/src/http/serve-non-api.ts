import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { NO_RESOURCE_API } from '@lictor/protocol/internal';
import { withoutConnectionHeaders } from './http2/headers.ts';
import type { HeaderList } from './reply/reply.ts';
import type { RequestTarget } from './request/target.ts';
import { cleanPath } from './routing/router.ts';
import { foreignWriteError, isSafeMethod } from './routing/write-access.ts';
import type { HttpSettings } from './settings.ts';

/** The paths of the API, and those that a handler might take for one of them. */
const API_PATH = /^\/v1(?:\/|$)/i;
/** The paths of Consul's legacy ACL API. Some of them end in a secret, so they are no routes, and are neither logged nor measured. */
const LEGACY_ACL_PATH = /^\/v1\/acl\/(?:create|update|destroy|info|clone|list|rules\/translate)(?:\/|$)/;
/** The paths of Consul's v2 resource API: `/api/GROUP/VERSION/KIND`. */
const RESOURCE_PATH = /^\/api\/[^/]+\/v\d\w*\/[^/]/;
const HTML = 'text/html; charset=utf-8';
const TEXT = 'text/plain; charset=utf-8';

/** The rest of the HTTP server, as far as paths outside of the API need it. */
export interface NonApiDeps {
  /** True for a prefix of the API without its last slash. */
  readonly isPrefix: (path: string) => boolean;
  readonly webHandler: RequestListener | undefined;
  readonly uiHandler: RequestListener;
  readonly isStopping: () => boolean;
}

/** Serves every path outside of the API: `/`, redirects to clean paths, the web handler or the web UI, and Consul's 404 texts. */
export function serveNonApi(
  message: IncomingMessage,
  response: ServerResponse,
  target: RequestTarget,
  settings: HttpSettings,
  deps: NonApiDeps,
): void {
  const { ui } = settings.config;
  const { escapedPath } = target;
  const userHeaders = message.httpVersionMajor === 2 ? withoutConnectionHeaders(settings.userHeaders) : settings.userHeaders;
  const send = (status: number, type: string, body: string, extra: readonly string[] = []): void => {
    response.writeHead(status, [...userHeaders, ...extra, 'Content-Type', type, 'Content-Length', String(Buffer.byteLength(body))]);
    response.end(body);
  };
  const redirect = (status: 301 | 307, location: string): void => {
    if (!isSafeMethod(message.method)) return send(400, TEXT, notRedirectedText(escapedPath, location));
    const withQuery = escapeLocation(target.rawQuery === '' ? location : `${location}?${target.rawQuery}`);
    const isRead = message.method === 'GET' || message.method === 'HEAD';
    const words = status === 301 ? 'Moved Permanently' : 'Temporary Redirect';
    send(status, HTML, isRead ? `<a href="${escapeAttribute(withQuery)}">${words}</a>.\n\n` : '', ['Location', withQuery]);
  };
  const cleaned = cleanPath(escapedPath);
  if (cleaned !== escapedPath) return redirect(307, cleaned);
  if (deps.isPrefix(escapedPath)) return redirect(307, `${escapedPath}/`);
  if (ui.enabled && `${escapedPath}/` === ui.contentPath) return redirect(307, ui.contentPath);
  const isOfUi = ui.enabled && escapedPath.startsWith(ui.contentPath);
  const isOwnPage = !isOfUi && (escapedPath === '/' || (ui.enabled && escapedPath === '/robots.txt'));
  const given = isOwnPage || API_PATH.test(target.path) ? undefined : deps.webHandler;
  const handler = given ?? (isOfUi ? deps.uiHandler : undefined);
  if (handler !== undefined) {
    const refused = foreignWriteError(message, settings);
    if (refused !== undefined) return send(refused.httpStatus, TEXT, refused.message);
    return passOn(message, response, userHeaders, handler, deps.isStopping);
  }
  if (ui.enabled && escapedPath === '/robots.txt') return send(200, TEXT, 'User-agent: *\nDisallow: /\n');
  if (escapedPath !== '/') return send(404, TEXT, notFoundText(target.path));
  if (ui.enabled) return redirect(301, ui.contentPath);
  send(200, TEXT, 'Consul Agent: UI disabled. To enable, set ui_config.enabled=true in the agent configuration and restart.');
}

/** Passes a request to the web handler, with the configured headers set. While the agent stops, the connection closes after the answer. */
function passOn(
  message: IncomingMessage,
  response: ServerResponse,
  userHeaders: HeaderList,
  webHandler: RequestListener,
  isStopping: () => boolean,
): void {
  for (let index = 0; index < userHeaders.length; index += 2) response.setHeader(userHeaders[index] ?? '', userHeaders[index + 1] ?? '');
  response.once('finish', () => {
    if (isStopping()) message.socket.end();
  });
  webHandler(message, response);
}

function notRedirectedText(path: string, location: string): string {
  return `Invalid URL path ${escapeLocation(path)}: did you mean ${escapeLocation(location)}? Only reads are redirected\n`;
}

function notFoundText(path: string): string {
  if (LEGACY_ACL_PATH.test(path))
    return 'Invalid URL path: the legacy ACL API was removed in Consul 1.11. Use /v1/acl/token and /v1/acl/policy\n';
  if (RESOURCE_PATH.test(path)) return `Invalid URL path: ${NO_RESOURCE_API}\n`;
  if (path.includes('/v1/')) return 'Invalid URL path: not a recognized HTTP API endpoint\n';
  return "Invalid URL path: if attempting to use the HTTP API, ensure the path starts with '/v1/'\n";
}

/**
 * Percent-encodes a redirect's target. Browsers read a backslash as a slash, so `/\host/` would lead to another host (WHATWG URL). Go
 * escapes the same characters.
 */
function escapeLocation(location: string): string {
  return location.replace(
    /[^\x21-\x7e]|[\\<>"^`{|}]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}

function escapeAttribute(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('"', '&#34;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
