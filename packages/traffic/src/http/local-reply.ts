import type { Socket } from 'node:net';
import { ACCESS_DENIED, PUBLIC_REASON_HEADER, publicReasonOf, UNAVAILABLE_REASON } from '@lictor/mesh/internal';
import type { BodySink, HttpFailure, HttpHandler, HttpLayer, HttpRequest, ResponseSink } from './exchange.ts';
import { getHeader, type HeaderList } from './headers.ts';

/** An inbound layer that needs only the head of a request. It may rewrite the request, and returns a local reply to refuse it. */
export type RequestFilter = (request: HttpRequest) => LocalReply | undefined;

/** A response that the proxy makes itself, without asking the service. */
export interface LocalReply {
  /** The HTTP status. A gRPC client gets the corresponding gRPC status. */
  readonly status: number;
  /** The text of the body, which the access log shows too. */
  readonly reason: string;
  /** Envoy's response flags for the access log, such as `UH`. Default: none. */
  readonly flags?: string;
  /** Further headers of the response. Default: none. */
  readonly headers?: HeaderList;
}

const nothing = (): void => undefined;

/** A sink that drops everything, for the body of a request that has been answered already. */
export const DISCARD: BodySink = { write: () => true, end: nothing, resume: nothing, abort: nothing };

const GRPC_UNAVAILABLE = 14;
const GRPC_STATUSES: Readonly<Record<number, number>> = { 400: 13, 401: 16, 403: 7, 404: 12, 429: 8, 504: 4 };
const FAILURE_FLAGS = { connect: 'UF', refused: 'UR', stale: 'UC', overflow: 'UO', reset: 'UC', timeout: 'UT', cancelled: 'DC' } as const;

/** Sends a local reply: the reason as plain text or, to a gRPC client, as a gRPC status. Returns the sink that a handler should return. */
export function replyLocally(
  request: HttpRequest,
  response: ResponseSink,
  { status, reason, flags = '', headers = [] }: LocalReply,
): BodySink {
  request.notes.flags = flags;
  request.notes.reason = reason;
  const { isExternal = false, peer } = request.caller;
  const publicReason = status >= 500 ? UNAVAILABLE_REASON : publicReasonOf(reason);
  const text = isExternal ? (publicReason ?? reason) : reason;
  // A caller in the mesh may be a gateway, which must not pass the reason on.
  const marks = isExternal || peer === undefined || publicReason === undefined ? [] : [PUBLIC_REASON_HEADER, publicReason];
  if (getHeader(request.headers, 'content-type')?.startsWith('application/grpc') === true) {
    const outcome = ['grpc-status', String(GRPC_STATUSES[status] ?? GRPC_UNAVAILABLE), 'grpc-message', encodeURI(text.toWellFormed())];
    response.head(200, ['content-type', 'application/grpc', ...outcome, ...headers, ...marks], false);
    return DISCARD;
  }
  const body = Buffer.from(`${text}\n`);
  const hasBody = request.method !== 'HEAD';
  const content = ['content-type', 'text/plain; charset=utf-8', 'x-content-type-options', 'nosniff', 'content-length', String(body.length)];
  response.head(status, [...content, ...headers, ...marks], hasBody);
  if (hasBody) {
    response.write(body);
    response.end();
  }
  return DISCARD;
}

/**
 * Whether a caller in the mesh has negotiated no protocol in its TLS handshake. It may then be a gateway's TCP listener, which passes
 * responses to outside clients without reading them.
 */
export function mayRelayOutside(socket: Socket): boolean {
  return 'alpnProtocol' in socket && !socket.alpnProtocol;
}

/** Returns the local reply for a request that failed before its response began. */
export function failureReply({ kind, reason, isMalformed }: HttpFailure): LocalReply {
  if (isMalformed === true) return { status: 502, reason, flags: 'UPE' };
  if (kind === 'denied') return { status: 403, reason: ACCESS_DENIED + reason };
  return { status: kind === 'timeout' ? 504 : 503, reason, flags: FAILURE_FLAGS[kind] };
}

/** Puts layers in front of a handler. A request passes them in the order of the list. */
export function stack(layers: readonly HttpLayer[], last: HttpHandler): HttpHandler {
  return layers.reduceRight((next, layer) => layer(next), last);
}

/** Like `stack`, and leaves out the layers that are not configured. */
export function stackOf(layers: readonly (HttpLayer | undefined)[], last: HttpHandler): HttpHandler {
  return layers.reduceRight((next, layer) => layer?.(next) ?? next, last);
}

export function badRequest(reason: string): LocalReply {
  return { status: 400, reason: `bad request: ${reason}` };
}
