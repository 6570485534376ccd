import { withoutPort } from '@lictor/mesh/internal';
import type { EdgeRedirect, RouteMatch } from '@lictor/protocol/internal';
import type { HttpHandler } from '../http/exchange.ts';
import { getHeader } from '../http/headers.ts';
import { replyLocally, stackOf } from '../http/local-reply.ts';
import { type HeaderContext, headerLayer } from './modify-headers.ts';
import { rewriteLayer } from './router.ts';

/** Answers the requests of a gateway's rule or a router's route with their new location. */
export function redirectHandler(match: RouteMatch, redirect: EdgeRedirect, context: HeaderContext): HttpHandler {
  const { StatusCode: status, Scheme, Hostname, Port, IsDefaultPort } = redirect;
  const layers = [headerLayer([redirect], context), rewriteLayer({ Match: { HTTP: match }, Destination: redirect }, context.warn)];
  const answer: HttpHandler = (request, response) => {
    const scheme = Scheme || (getHeader(request.headers, 'x-forwarded-proto') === 'https' ? 'https' : 'http');
    const host = Hostname || (Port === 0 ? request.authority : withoutPort(request.authority));
    const location = `${scheme}://${host}${IsDefaultPort === true || Port === 0 ? '' : `:${Port}`}${request.target === '*' ? '/' : request.target}`;
    return replyLocally(request, response, { status, reason: 'redirected', headers: ['location', location] });
  };
  return stackOf(layers, answer);
}
