import { X509Certificate } from 'node:crypto';
import { decode, DecodeError, type schema } from '@lictor/protocol/internal';
import { type MethodConfig, type Outbound, refuse } from './verifier.ts';

/** Unknown keys are errors, because a misspelt restriction would otherwise restrict nothing. */
export function decodeSettings<T>(type: schema.Schema<T>, config: MethodConfig): T {
  try {
    return decode(type, config, { unknownKeys: 'error', weak: true });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const { unknownKeys, message } = error;
    return refuse(`error decoding config: ${unknownKeys.length > 0 ? `invalid keys: ${unknownKeys.join(', ')}` : message}`);
  }
}

/** Parses the setting `name` as a URL that the server may call. */
export function parseEndpoint(name: string, text: string, outbound: Outbound): URL {
  const url = URL.parse(text);
  if (url?.protocol !== 'https:' && url?.protocol !== 'http:') refuse(`${name} must be a URL that begins with https:// or http://`);
  if (url.username !== '' || url.password !== '') refuse(`${name} must not contain a user name or password`);
  outbound.requireAllowed(url);
  return url;
}

/** Appends `path` to the path of `base`. */
export function urlBelow(base: URL, path: string): URL {
  const url = new URL(base);
  url.pathname = `${base.pathname.replace(/\/$/, '')}${path}`;
  return url;
}

export function isCertificatePem(text: string): boolean {
  try {
    return new X509Certificate(text).raw.length > 0;
  } catch {
    return false;
  }
}
