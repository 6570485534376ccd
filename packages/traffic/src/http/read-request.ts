import { headerValuesOf } from '@lictor/mesh/internal';
import type { HttpRequest } from './exchange.ts';
import type { HeaderList } from './headers.ts';

/** The header in which a proxy that has rewritten the target keeps the one that the client sent. */
export const ORIGINAL_PATH = 'x-envoy-original-path';

export function pathOf(target: string): string {
  const mark = target.indexOf('?');
  return mark === -1 ? target : target.slice(0, mark);
}

/** Returns the first value of a query parameter, without decoding it. A parameter without `=` has an empty value. */
export function queryValue(target: string, name: string): string | undefined {
  const parameters = target.slice(pathOf(target).length + 1).split('&');
  return parameters.find((each) => each === name || each.startsWith(`${name}=`))?.slice(name.length + 1);
}

export function headerLines(headers: HeaderList, name: string): string[] {
  const lines: string[] = [];
  for (let at = 0; at < headers.length; at += 2) if (headers[at] === name) lines.push(headers[at + 1] ?? '');
  return lines;
}

/** Returns the values of the cookies with this name, with any quotes. */
export function cookieValues(headers: HeaderList, name: string): string[] {
  const cookies = headerLines(headers, 'cookie').flatMap((line) => line.split(';').map((cookie) => cookie.trim()));
  return cookies.filter((cookie) => cookie.startsWith(`${name}=`)).map((cookie) => cookie.slice(name.length + 1));
}

/**
 * Returns the values of a request header as Envoy sees them. That includes `host` and the pseudo-headers, which `request.headers` lacks.
 */
export function requestHeaderValues(request: HttpRequest, name: string): readonly string[] {
  if (name === ':authority' || name === 'host') return [request.authority];
  if (name === ':method') return [request.method];
  if (name === ':path') return [request.target];
  if (name === ':scheme') return headerLines(request.headers, 'x-forwarded-proto').map((scheme) => scheme.toLowerCase());
  return headerValuesOf(name, headerLines(request.headers, name));
}
