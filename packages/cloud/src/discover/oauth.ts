import { type KeyObject, sign } from 'node:crypto';
import { promisify } from 'node:util';
import { schema } from '@lictor/protocol/internal';
import type { CloudRequest } from '../http.ts';
import { fields, requestJson } from './json.ts';

const tokenAnswer = fields({ access_token: schema.string() });
const ASSERTION_TTL_S = 600;
/** An assertion from the authority's future is refused, and this machine's clock may be ahead. */
const BACKDATE_S = 10;

/** Asks a token endpoint of OAuth 2.0 (RFC 6749, section 5.1), and returns the value for the header `Authorization`. */
export async function requestAuthorization(request: CloudRequest): Promise<string> {
  const { access_token: token } = await requestJson(tokenAnswer, request);
  if (token === '') throw new Error(`the answer of ${request.url.host} has no access token`);
  return `Bearer ${token}`;
}

export function formRequest(url: URL, form: Readonly<Record<string, string>>, signal: AbortSignal): CloudRequest {
  return { url, headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: new URLSearchParams(form).toString(), signal };
}

/** Signs the JWT with which a client asks for an access token (RFC 7523). */
export async function signAssertion(header: object, claims: object, key: KeyObject | string, nowMs: number): Promise<string> {
  const iat = Math.floor(nowMs / 1000) - BACKDATE_S;
  const parts = [
    { alg: 'RS256', typ: 'JWT', ...header },
    { ...claims, iat, exp: iat + ASSERTION_TTL_S },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = await promisify(sign)('sha256', Buffer.from(signed), key);
  return `${signed}.${signature.toString('base64url')}`;
}
