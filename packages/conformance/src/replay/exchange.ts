import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface HttpAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

const TIMEOUT_MS = 30_000;

/**
 * Sends a request unchanged: the path is not normalised, redirects are not followed, and only Host is added. Bodies are sent chunked, as in the
 * recording.
 */
export async function exchange(
  baseUrl: string,
  method: string,
  path: string,
  headers: OutgoingHttpHeaders = {},
  body?: string,
): Promise<HttpAnswer> {
  const sent = request(baseUrl, { method, path, headers, agent: false, timeout: TIMEOUT_MS });
  sent.on('timeout', () => sent.destroy(new Error(`no answer within ${TIMEOUT_MS} ms: ${method} ${path}`)));
  if (body !== undefined) sent.write(body);
  const response = await new Promise<IncomingMessage>((resolve, reject) => sent.on('response', resolve).on('error', reject).end());
  const flat = Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)]));
  return { status: response.statusCode ?? 0, headers: flat, body: await buffer(response) };
}

/** Encodes a path as a client library does. The recording contains it unencoded. */
export function encodeTarget(path: string): string {
  return path.replace(/[^\x21-\x7e]/g, (character) => encodeURIComponent(character));
}

/** Returns undefined for a body that is not JSON. */
export function maybeJson(body: Buffer | string): unknown {
  try {
    return JSON.parse(body.toString());
  } catch {
    return undefined;
  }
}
