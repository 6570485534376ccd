import { decode, type schema } from '@lictor/protocol/internal';
import { type Outbound, type OutboundRequest, type OutboundResponse, refuse } from './verifier.ts';

/** Decodes JSON that may hold credentials. The parser's own errors quote the text, so they are replaced. */
export function decodeJson<T>(type: schema.Schema<T>, text: string, subject: string): T {
  try {
    return decode(type, JSON.parse(text));
  } catch {
    return refuse(`${subject} is not JSON of the expected form`);
  }
}

export async function fetchJson<T>(outbound: Pick<Outbound, 'send'>, type: schema.Schema<T>, request: OutboundRequest): Promise<T> {
  return decodeJson(type, (await fetchAnswer(outbound, request)).body, `the answer of ${request.url.host}`);
}

/**
 * Sends a request and requires status 200 or 201. Errors name the status and an OAuth error code but never the body, because
 * unauthenticated callers see them.
 */
export async function fetchAnswer(outbound: Pick<Outbound, 'send'>, request: OutboundRequest): Promise<OutboundResponse> {
  const response = await outbound.send({ ...request, headers: { accept: 'application/json', ...request.headers } });
  const { status, body } = response;
  if (status === 200 || status === 201) return response;
  const hint = status >= 300 && status < 400 ? 'redirects are not followed' : /"error": ?"([a-z_]{1,40})"/.exec(body)?.[1];
  return refuse(`${request.url.host} answered with status ${status}${hint === undefined ? '' : ` (${hint})`}`);
}
