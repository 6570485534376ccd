import { JwtSigner } from './openid.ts';
import { type ProviderAnswer, serveProvider } from './provider.ts';

/** A Kubernetes API with the service accounts `web` and `renamed` in the namespace `shop`. */
export async function startKubernetes(): Promise<{
  readonly config: Record<string, unknown>;
  /** Without an audience, the token is one whose authenticator ignores audiences. */
  readonly tokenOf: (username: string, audience?: string) => string;
  /** Answers that the API gives to its next requests, whatever they are. An undefined one is the regular answer. */
  readonly nextAnswers: (ProviderAnswer | undefined)[];
}> {
  const signer = new JwtSigner();
  const reviewer = signer.sign({ sub: 'reviewer' });
  const users = new Map<string, { readonly username: string; readonly audience: string | undefined }>();
  const nextAnswers: (ProviderAnswer | undefined)[] = [];
  const { url, caPem } = await serveProvider('https', ({ method, url: path, headers }, body) => {
    const planned = nextAnswers.shift();
    if (planned !== undefined) return planned;
    if (headers.authorization !== `Bearer ${reviewer}`) return [401, { kind: 'Status' }];
    const accounts = '/api/v1/namespaces/shop/serviceaccounts';
    if (path === `${accounts}/web`) return [200, { metadata: {} }];
    if (path === `${accounts}/renamed`) return [200, { metadata: { annotations: { 'consul.hashicorp.com/service-name': 'cart' } } }];
    if (method !== 'POST' || path !== '/apis/authentication.k8s.io/v1/tokenreviews') return [404, { kind: 'Status' }];
    const { spec } = JSON.parse(body) as { spec: { token: string; audiences?: string[] } };
    const { username, audience } = users.get(spec.token) ?? {};
    const isValid = username !== undefined && (audience === undefined || spec.audiences?.includes(audience) === true);
    const status = isValid
      ? { authenticated: true, user: { username, uid: 'u-1' }, audiences: audience && [audience] }
      : { error: `invalid token ${spec.token}` };
    return [201, { kind: 'TokenReview', spec, status }];
  });
  return {
    config: { Host: url, CACert: caPem, ServiceAccountJWT: reviewer },
    nextAnswers,
    tokenOf: (username, audience) => {
      const token = signer.sign({ sub: username });
      users.set(token, { username, audience });
      return token;
    },
  };
}
