import { hideInText, isObject, maybeParseJson } from '@lictor/base';
import { decode, schema } from '@lictor/protocol/internal';
import { type CloudRequest, exchange } from '../http.ts';

const MAX_REASON_LENGTH = 300;

/** An object of another system's API, of which only these fields are read. */
export const fields: typeof schema.object = (known) => schema.object(known, { ignoresUnknownKeys: true });

/** @throws Error without the text, which may contain credentials */
export function parseJson<Value>(shape: schema.Schema<Value>, text: string, what: string): Value {
  const parsed = maybeParseJson(text);
  if (parsed === undefined) throw new Error(`${what} is not JSON`);
  try {
    return decode(shape, parsed);
  } catch {
    throw new Error(`${what} has an unexpected form`);
  }
}

/** Sends a request, and returns the text of its answer. @throws Error with the service's reason for any status but 200 */
export async function requestText(request: CloudRequest): Promise<string> {
  const { status, text } = await exchange(request);
  if (status === 200) return text;
  const reason = withoutCredentials(reasonOf(maybeParseJson(text)), request).slice(0, MAX_REASON_LENGTH);
  throw new Error(`${request.url.host} answered with status ${status}${reason && `: ${reason}`}`);
}

export async function requestJson<Value>(shape: schema.Schema<Value>, request: CloudRequest): Promise<Value> {
  return parseJson(shape, await requestText(request), `the answer of ${request.url.host}`);
}

/**
 * ECS gives a code in `__type`, and OAuth 2.0 one in `error`. Their descriptions are left out, because they may quote the request. Google and
 * Azure give a message in `error`, and Kubernetes one at the top.
 */
function reasonOf(body: unknown): string {
  if (!isObject(body)) return '';
  const { __type: type, error, message } = body;
  const reason = type ?? (isObject(error) ? error['message'] : error) ?? message;
  return typeof reason === 'string' ? reason : '';
}

function withoutCredentials(reason: string, { headers }: CloudRequest): string {
  const [, credential = ''] = headers?.['authorization']?.split(' ') ?? [];
  return hideInText(reason, [credential]);
}
