import { canonicalisePath, type CanonicalRequest, compileRouteMatch, spellRulePath, type Warn } from '@lictor/mesh';
import type { ServiceRoute } from '@lictor/protocol';
import type { HttpHandler, HttpRequest } from '../http/exchange.ts';
import { setHeader } from '../http/headers.ts';
import { replyLocally } from '../http/local-reply.ts';

export interface Route {
  readonly definition: ServiceRoute;
  readonly handler: HttpHandler;
}

const NO_HEADERS: CanonicalRequest['headers'] = new Map();
const PATH = /^\/[!-~]*$/;

/** Passes a request to the first route that matches, and rewrites its path if the route says so. */
export function createRouter(routes: readonly Route[], warn: Warn): HttpHandler {
  const needsHeaders = routes.some(({ definition }) => definition.Match?.HTTP?.Header !== undefined);
  const compiled = routes.map(({ definition, handler }, position) => ({
    position,
    handler,
    matches: compileMatch(definition, position, warn),
    rewrite: compileRewrite(definition, warn),
  }));
  return (request, response) => {
    const canonical = canonicalFormOf(request, needsHeaders);
    const route = compiled.find(({ matches }) => matches(canonical));
    if (route === undefined) return replyLocally(request, response, { status: 404, reason: 'no route matches', flags: 'NR' });
    request.notes.route = route.position;
    if (route.rewrite !== undefined && request.target !== '*') {
      setHeader(request.headers, 'x-envoy-original-path', request.target);
      request.target = route.rewrite(canonical.path) + canonical.query;
    }
    return route.handler(request, response);
  };
}

function compileMatch({ Match }: ServiceRoute, position: number, warn: Warn): (request: CanonicalRequest) => boolean {
  try {
    return compileRouteMatch(Match?.HTTP);
  } catch (error) {
    warn(`Route[${position}]: ${error instanceof Error ? error.message : String(error)}`);
    return () => false;
  }
}

function compileRewrite({ Match, Destination }: ServiceRoute, warn: Warn): ((path: string) => string) | undefined {
  const prefix = Destination?.PrefixRewrite;
  if (prefix === undefined) return undefined;
  const { length } = spellRulePath(Match?.HTTP?.PathExact ?? Match?.HTTP?.PathPrefix ?? '/');
  if (PATH.test(prefix)) return Match?.HTTP?.PathRegex === undefined ? (path) => prefix + path.slice(length) : () => prefix;
  warn(`PrefixRewrite must be a path in printable ASCII, not ${JSON.stringify(prefix)}`);
  return undefined;
}

/** A path without a canonical form is matched as it is: whether it is acceptable is for the destination to decide. */
function canonicalFormOf(request: HttpRequest, needsHeaders: boolean): CanonicalRequest {
  const { method, target } = request;
  const mark = target.indexOf('?');
  const sent = mark === -1 ? target : target.slice(0, mark);
  const canonical = canonicalisePath(sent);
  const { path, readings } = 'refused' in canonical ? { path: sent, readings: [sent] } : canonical;
  return {
    method,
    path,
    pathReadings: readings,
    query: target.slice(sent.length),
    headers: needsHeaders ? headerMap(request) : NO_HEADERS,
  };
}

function headerMap({ authority, headers }: HttpRequest): CanonicalRequest['headers'] {
  const map = new Map([['host', [authority]]]);
  for (let at = 0; at < headers.length; at += 2) {
    const name = headers[at] ?? '';
    const values = map.get(name) ?? [];
    values.push(headers[at + 1] ?? '');
    map.set(name, values);
  }
  return map;
}
