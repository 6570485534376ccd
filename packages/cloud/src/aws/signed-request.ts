import type { AwsCredentials, AwsEndpoint } from './access.ts';

const FORM = 'application/x-www-form-urlencoded; charset=utf-8';
/** The signer adds these headers in lower case, but Consul and Vault look for Go's canonical spelling. */
const SIGNATURE_HEADERS = ['X-Amz-Security-Token', 'X-Amz-Date', 'Authorization'];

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
  const { Sha256, SignatureV4 } = await import('./sdk.ts');
  const { protocol, host, hostname, pathname: path } = url;
  const own = { ...headers, 'Content-Type': headers['Content-Type'] ?? FORM, 'Content-Length': String(Buffer.byteLength(body)) };
  const signer = new SignatureV4({ service, region, credentials, sha256: Sha256, applyChecksum: false });
  const signed = await signer.sign({ method: 'POST', protocol, hostname, path, headers: { ...own, host }, body });
  const added = SIGNATURE_HEADERS.map((name) => [name, signed.headers[name.toLowerCase()] ?? ''] as const);
  return { method: 'POST', url, headers: { ...own, ...Object.fromEntries(added.filter(([, value]) => value !== '')) }, body };
}
