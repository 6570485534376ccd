import { type Clock, joinHostPort } from '@lictor/base';
import { parseFormat, type Warn } from '@lictor/mesh/internal';
import { type ChainDestination, type HeaderModifiers, HTTP_TOKEN } from '@lictor/protocol/internal';
import type { HttpLayer, HttpRequest } from '../http/exchange.ts';
import { type HeaderList, removeHeader } from '../http/headers.ts';
import { compileVariable, truncated, type VariableContext, type VariableSource } from '../http/variables.ts';
import { EditedResponse } from './edited-response.ts';

export interface HeaderContext extends VariableContext {
  readonly clock: Clock;
  readonly warn: Warn;
}

type Edit = (headers: HeaderList, source: VariableSource) => void;
type Value = (source: VariableSource) => string;

/** These headers frame or address a message, so a change could make two hops read it differently. */
const RESERVED = new Set(['host', 'content-length', 'transfer-encoding', 'connection', 'keep-alive', 'proxy-connection', 'upgrade', 'te']);
const CONTROL_CHARACTER = /[^\t -~\u0080-\uffff]/;
/** Matches what a header cannot hold. It is removed from a variable's value, which can be any text, such as a part of the query. */
const NO_HEADER_BYTE = /[^\t -~\x80-\xff]/g;
const NO_HEADERS: HeaderList = [];

/**
 * Returns a layer that applies `RequestHeaders` and `ResponseHeaders` in the order of the destinations, or undefined when they have none.
 */
export function headerLayer(destinations: readonly ChainDestination[], context: HeaderContext): HttpLayer | undefined {
  const { clock } = context;
  const compile = (modifiers: HeaderModifiers | undefined): Edit[] => (modifiers === undefined ? [] : [compileEdit(modifiers, context)]);
  const requestEdits = destinations.flatMap(({ RequestHeaders }) => compile(RequestHeaders));
  const responseEdits = destinations.flatMap(({ ResponseHeaders }) => compile(ResponseHeaders));
  if (requestEdits.length + responseEdits.length === 0) return undefined;
  return (next) => (request, response) => {
    const startedMs = clock.now();
    for (const edit of requestEdits) edit(request.headers, sourceOf(request, startedMs, 0, 0, NO_HEADERS));
    if (responseEdits.length === 0) return next(request, response);
    const editResponse = (headers: HeaderList, status: number): void => {
      const source = sourceOf(request, startedMs, clock.now() - startedMs, status, headers);
      for (const edit of responseEdits) edit(headers, source);
    };
    return next(request, new EditedResponse(response, editResponse));
  };
}

function sourceOf(
  request: HttpRequest,
  startedMs: number,
  durationMs: number,
  status: number,
  responseHeaders: HeaderList,
): VariableSource {
  const { caller, notes } = request;
  const from = joinHostPort(caller.host, caller.port);
  return {
    startedMs,
    durationMs,
    from,
    to: notes.upstreamAddress,
    request,
    status,
    responseHeaders,
    trailers: NO_HEADERS,
    flags: notes.flags,
  };
}

/** The order is Envoy's: `Remove`, then all values are computed, then `Set` and `Add`. An empty value changes nothing. */
function compileEdit(modifiers: HeaderModifiers, context: HeaderContext): Edit {
  const ignore = (name: string, why: string): [] => {
    context.warn(`header ${JSON.stringify(name)}: ${why}`);
    return [];
  };
  const usable = (name: string): string[] =>
    HTTP_TOKEN.test(name) && !RESERVED.has(name.toLowerCase()) ? [name.toLowerCase()] : ignore(name, 'it cannot be modified');
  const compile = (values: HeaderModifiers['Add'], replaces: boolean) =>
    Object.entries(values ?? {}).flatMap(([key, text]) =>
      CONTROL_CHARACTER.test(text)
        ? ignore(key, 'its value has a control character')
        : usable(key).map((name) => ({ name, replaces, value: compileValue(text, context) })),
    );
  const removed = (modifiers.Remove ?? []).flatMap(usable);
  const cookies = (modifiers.MoreCookies ?? []).flatMap((cookie) => compile({ 'set-cookie': cookie }, false));
  const additions = [...compile(modifiers.Set, true), ...compile(modifiers.Add, false), ...cookies];
  return (headers, source) => {
    for (const name of removed) removeHeader(headers, name);
    const values = additions.map(({ value }) => value(source));
    for (const [position, { name, replaces }] of additions.entries()) {
      const value = values[position] ?? '';
      if (value === '') continue;
      if (replaces) removeHeader(headers, name);
      headers.push(name, value);
    }
  };
}

function compileValue(text: string, context: HeaderContext): Value {
  const parts = parseFormat(Buffer.from(text.trim()).toString('latin1')).flatMap((part): Value | [] => {
    if (typeof part === 'string') return () => part;
    const variable = compileVariable(part, context);
    if (variable === undefined) {
      context.warn(`only Envoy has a value for ${part.text}, so it is empty in headers`);
      return [];
    }
    const read = truncated(variable, part);
    return (source) => String(read(source) ?? '').replace(NO_HEADER_BYTE, '');
  });
  return (source) => parts.reduce((value, part) => value + part(source), '');
}
