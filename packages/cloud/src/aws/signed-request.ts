import type { AwsCredentials, AwsEndpoint } from './access.ts';

export type HeaderValues = Readonly<Record<string, string>>;

/** A request with Signature Version 4. AWS accepts it from any sender for 15 minutes, so it is a credential. */
export interface SignedRequest {
  readonly method: 'POST';
  readonly url: URL;
  /** All headers but `Host`, which the URL gives. */
  readonly headers: HeaderValues;
  readonly body: string;
}

/** The body is a form, unless `headers` has another `Content-Type`. */
export async function signRequest(
  { service, region, url }: AwsEndpoint,
  credentials: AwsCredentials,
  body: string,
  headers: HeaderValues = {},
): Promise<SignedRequest> {
  const { aws4 } = await import('./sdk.ts');
  const signed = aws4.sign(
    { service, region, method: 'POST', host: url.host, path: url.pathname, headers: { ...headers }, body },
    credentials,
  );
  const { Host: _host, ...others } = signed.headers ?? {};
  return { method: 'POST', url, headers: Object.fromEntries(Object.entries(others).map(([name, value]) => [name, String(value)])), body };
}
