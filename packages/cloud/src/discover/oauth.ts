import { schema } from '@lictor/protocol';
import type { CloudRequest } from '../http.ts';
import { fields, requestJson } from './json.ts';

const tokenAnswer = fields({ access_token: schema.string() });

/** Asks a token endpoint of OAuth 2.0 (RFC 6749, section 5.1), and returns the value for the header `Authorization`. */
export async function requestAuthorization(request: CloudRequest): Promise<string> {
  const { access_token: token } = await requestJson(tokenAnswer, request);
  if (token === '') throw new Error(`the answer of ${request.url.host} has no access token`);
  return `Bearer ${token}`;
}

export function formRequest(url: URL, form: Readonly<Record<string, string>>, signal: AbortSignal): CloudRequest {
  return { url, headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: new URLSearchParams(form).toString(), signal };
}
