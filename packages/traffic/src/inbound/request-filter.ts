import type { HttpRequest } from '../http/exchange.ts';
import type { LocalReply } from '../http/local-reply.ts';

/** An inbound layer that needs only the head of a request. It may rewrite the request, and returns a local reply to refuse it. */
export type RequestFilter = (request: HttpRequest) => LocalReply | undefined;

export function badRequest(reason: string): LocalReply {
  return { status: 400, reason: `bad request: ${reason}` };
}
