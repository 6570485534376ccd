import { messageOf } from '@lictor/base';
import { type CanonicalRequest, compileRouteMatch, spellRoutePath, type Warn } from '@lictor/mesh/internal';
import type { ServiceRoute } from '@lictor/protocol/internal';
import type { HttpHandler, HttpLayer, HttpRequest } from '../http/exchange.ts';
import { setHeader } from '../http/headers.ts';
import { replyLocally } from '../http/local-reply.ts';
import { ORIGINAL_PATH, pathOf } from '../http/read-request.ts';
import { setHost } from './mirror.ts';

export interface Route {
  readonly definition: ServiceRoute;
  readonly handler: HttpHandler;
}

const NO_HEADERS: CanonicalRequest['headers'] = new Map();
const PATH = /^\/[!-~]*$/;

/** Passes a request to the first route that matches. As in Envoy, routes see the path as it was sent. */
export function createRouter(routes: readonly Route[], warn: Warn): HttpHandler {
  const needsHeaders = routes.some(({ definition }) => definition.Match?.HTTP?.Header !== undefined);
  const compiled = routes.map(({ definition, handler }, position) => ({
    position,
    handler,
    matches: compileMatch(definition, position, warn),
  }));
  return (request, response) => {
    const matched = matchedFormOf(request, needsHeaders);
    const route = compiled.find(({ matches }) => matches(matched));
    if (route === undefined) return replyLocally(request, response, { status: 404, reason: 'no route matches', flags: 'NR' });
    request.notes.route = route.position;
    return route.handler(request, response);
  };
}

/**
 * Returns a layer that replaces the matched part of the target with the route's `PrefixRewrite` and keeps every other byte, or undefined
 * when the route has no rewrite.
 */
export function rewriteLayer({ Match, Destination }: ServiceRoute, warn: Warn): HttpLayer | undefined {
  const replacement = Destination?.PrefixRewrite;
  if (replacement === undefined) return undefined;
  if (!PATH.test(replacement)) {
    warn(`PrefixRewrite must be a path in printable ASCII, not ${JSON.stringify(replacement)}`);
    return undefined;
  }
  const { PathExact, PathPrefix = '/', PathRegex } = Match?.HTTP ?? {};
  const prefixLength = PathRegex === undefined ? spellRoutePath(PathExact ?? PathPrefix).length : undefined;
  return (next) => (request, response) => {
    const { target } = request;
    if (target !== '*') {
      setHeader(request.headers, ORIGINAL_PATH, target);
      request.target = replacement + target.slice(prefixLength ?? pathOf(target).length);
    }
    return next(request, response);
  };
}

/** Returns a layer that gives a request the route's `HostRewrite`, or undefined when the route has none. */
export function hostRewriteLayer({ Destination }: ServiceRoute): HttpLayer | undefined {
  const host = Destination?.HostRewrite;
  if (host === undefined) return undefined;
  return (next) => (request, response) => {
    setHost(request, host);
    return next(request, response);
  };
}

function compileMatch({ Match }: ServiceRoute, position: number, warn: Warn): (request: CanonicalRequest) => boolean {
  try {
    return compileRouteMatch(Match?.HTTP);
  } catch (error) {
    warn(`Route[${position}]: ${messageOf(error)}`);
    return () => false;
  }
}

function matchedFormOf(request: HttpRequest, needsHeaders: boolean): CanonicalRequest {
  const { method, target } = request;
  const path = pathOf(target);
  return { method, path, pathReadings: [path], query: target.slice(path.length), headers: needsHeaders ? headerMap(request) : NO_HEADERS };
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
