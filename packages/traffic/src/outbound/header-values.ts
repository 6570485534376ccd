import { joinHostPort } from '@lictor/protocol';
import type { HttpRequest } from '../http/exchange.ts';
import { getHeader } from '../http/headers.ts';

/** `startedMs` is the wall-clock time at which the request was routed. */
export type HeaderValue = (request: HttpRequest, startedMs: number) => string;

const CONTROL_CHARACTER = /[^\t -~\u0080-\uffff]/;
const VARIABLE = /%([A-Z][A-Z_]{2,}(?:\([^)]*\))?|)%/;
const REQUEST_HEADER = /^REQ\(([^?]+)(?:\?(.+))?\)$/;

const VARIABLES: Readonly<Record<string, HeaderValue>> = {
  '': () => '%',
  DOWNSTREAM_REMOTE_ADDRESS: ({ caller }) => joinHostPort(caller.host, caller.port),
  DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT: ({ caller }) => caller.host,
  DOWNSTREAM_REMOTE_PORT: ({ caller }) => String(caller.port),
  PROTOCOL: ({ version }) => version,
  START_TIME: (_, startedMs) => new Date(startedMs).toISOString(),
  UPSTREAM_HOST: upstreamAddress,
  UPSTREAM_REMOTE_ADDRESS: upstreamAddress,
  RESPONSE_FLAGS: ({ notes }) => notes.flags,
};

/** Compiles a text with Envoy's variables, or returns why it cannot be used. */
export function compileHeaderValue(text: string): HeaderValue | string {
  if (CONTROL_CHARACTER.test(text)) return 'its value has a control character';
  const parts: HeaderValue[] = [];
  for (const [position, piece] of Buffer.from(text.trim()).toString('latin1').split(VARIABLE).entries()) {
    const part = position % 2 === 0 ? () => piece : variable(piece);
    if (part === undefined) return `the variable %${piece}% is not supported`;
    parts.push(part);
  }
  return (request, startedMs) => parts.reduce((value, part) => value + part(request, startedMs), '');
}

/** Also knows `host` and the pseudo-headers, which are not in the list of headers. */
export function requestHeader(request: HttpRequest, name: string): string | undefined {
  if (name === ':authority' || name === 'host') return request.authority;
  if (name === ':method') return request.method;
  return name === ':path' ? request.target : getHeader(request.headers, name);
}

function variable(name: string): HeaderValue | undefined {
  const match = REQUEST_HEADER.exec(name);
  if (match === null) return VARIABLES[name];
  const first = match[1]?.toLowerCase() ?? '';
  const second = match[2]?.toLowerCase() ?? '';
  return (request) => requestHeader(request, first) ?? requestHeader(request, second) ?? '';
}

/** The address comes from a registration, which may hold any text. */
function upstreamAddress({ notes }: HttpRequest): string {
  return notes.upstreamAddress.replaceAll(/[^!-~]/g, '');
}
