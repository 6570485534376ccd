import type { Warn } from '@lictor/mesh';
import { type ChainDestination, type Clock, type HeaderModifiers, HTTP_TOKEN } from '@lictor/protocol';
import type { HttpLayer, HttpRequest } from '../http/exchange.ts';
import { type HeaderList, removeHeader } from '../http/headers.ts';
import { EditedResponse } from './edited-response.ts';
import { compileHeaderValue } from './header-values.ts';

type Edit = (headers: HeaderList, request: HttpRequest, startedMs: number) => void;

/** These headers frame or address a message, so a change could make two hops read it differently. */
const RESERVED = new Set(['host', 'content-length', 'transfer-encoding', 'connection', 'keep-alive', 'proxy-connection', 'upgrade', 'te']);

/** Applies `RequestHeaders` and `ResponseHeaders` in the order of the destinations. Undefined when they have none. */
export function headerLayer(destinations: readonly ChainDestination[], clock: Clock, warn: Warn): HttpLayer | undefined {
  const compile = (modifiers: HeaderModifiers | undefined): Edit[] => (modifiers === undefined ? [] : [compileEdit(modifiers, warn)]);
  const requestEdits = destinations.flatMap(({ RequestHeaders }) => compile(RequestHeaders));
  const responseEdits = destinations.flatMap(({ ResponseHeaders }) => compile(ResponseHeaders));
  if (requestEdits.length + responseEdits.length === 0) return undefined;
  return (next) => (request, response) => {
    const startedMs = clock.now();
    for (const edit of requestEdits) edit(request.headers, request, startedMs);
    if (responseEdits.length === 0) return next(request, response);
    const editResponse = (headers: HeaderList): void => {
      for (const edit of responseEdits) edit(headers, request, startedMs);
    };
    return next(request, new EditedResponse(response, editResponse));
  };
}

function compileEdit(modifiers: HeaderModifiers, warn: Warn): Edit {
  const ignore = (name: string, why: string): [] => {
    warn(`header ${JSON.stringify(name)}: ${why}`);
    return [];
  };
  const usable = (name: string): string[] =>
    HTTP_TOKEN.test(name) && !RESERVED.has(name.toLowerCase()) ? [name.toLowerCase()] : ignore(name, 'it cannot be modified');
  const compile = (values: HeaderModifiers['Add'] = {}) =>
    Object.entries(values).flatMap(([key, text]) => {
      const value = compileHeaderValue(text);
      return typeof value === 'string' ? ignore(key, value) : usable(key).map((name) => ({ name, value }));
    });
  const removed = [...(modifiers.Remove ?? []), ...Object.keys(modifiers.Set ?? {})].flatMap(usable);
  const added = [...compile(modifiers.Set), ...compile(modifiers.Add)];
  return (headers, request, startedMs) => {
    // Values are computed first, so that a header can be renamed.
    const fields = added.map(({ name, value }) => [name, value(request, startedMs)] as const);
    for (const name of removed) removeHeader(headers, name);
    for (const [name, value] of fields) if (value !== '') headers.push(name, value);
  };
}
