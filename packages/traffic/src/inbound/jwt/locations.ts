import type { JwtProvider } from '@lictor/mesh/internal';
import type { HttpRequest } from '../../http/exchange.ts';
import { removeHeader } from '../../http/headers.ts';
import { cookieValues, headerLines, pathOf } from '../../http/read-request.ts';

/** A place in a request where a provider looks for its token. */
export interface Location {
  find(request: HttpRequest): string[];
  /** Removes the token from the request. Absent for a location whose token is forwarded to the application. */
  remove?(request: HttpRequest): void;
}

/** Compiles a provider's locations. Without any, those of RFC 6750 apply: the `authorization` header and the parameter `access_token`. */
export function compileLocations({ Locations }: JwtProvider): readonly Location[] {
  if (Locations.length === 0) return [inHeader('authorization', 'Bearer ', false), inQuery('access_token')];
  return Locations.map(({ Header, QueryParam, Cookie }) => {
    if (Header !== undefined) return inHeader(Header.Name.toLowerCase(), Header.ValuePrefix, Header.Forward);
    return QueryParam === undefined ? inCookie(Cookie?.Name ?? '') : inQuery(QueryParam.Name);
  });
}

function inHeader(name: string, valuePrefix: string, isForwarded: boolean): Location {
  const prefix = valuePrefix.toLowerCase();
  const find: Location['find'] = (request) =>
    headerLines(request.headers, name)
      .filter((value) => value.slice(0, prefix.length).toLowerCase() === prefix)
      .map((value) => value.slice(prefix.length).trim());
  return isForwarded ? { find } : { find, remove: ({ headers }) => removeHeader(headers, name) };
}

function inQuery(name: string): Location {
  return {
    find: ({ target }) => (target.includes('?') ? new URLSearchParams(target.slice(target.indexOf('?'))).getAll(name) : []),
    remove: (request) => {
      const path = pathOf(request.target);
      const others = request.target
        .slice(path.length + 1)
        .split('&')
        .filter((parameter) => !new URLSearchParams(parameter).has(name));
      request.target = others.length === 0 ? path : `${path}?${others.join('&')}`;
    },
  };
}

function inCookie(name: string): Location {
  return { find: ({ headers }) => cookieValues(headers, name).map((value) => value.replace(/^"|"$/g, '')) };
}
