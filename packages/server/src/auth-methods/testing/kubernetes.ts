import { JwtSigner } from './openid.ts';
import { serveProvider } from './provider.ts';

/** A Kubernetes API with the service accounts `web` and `renamed` in the namespace `shop`. */
export async function startKubernetes(): Promise<{
  readonly config: Record<string, unknown>;
  readonly tokenOf: (username: string) => string;
}> {
  const signer = new JwtSigner();
  const reviewer = signer.sign({ sub: 'reviewer' });
  const users = new Map<string, string>();
  const { url, caPem } = await serveProvider('https', ({ method, url: path, headers }, body) => {
    if (headers.authorization !== `Bearer ${reviewer}`) return [401, { kind: 'Status' }];
    const accounts = '/api/v1/namespaces/shop/serviceaccounts';
    if (path === `${accounts}/web`) return [200, { metadata: {} }];
    if (path === `${accounts}/renamed`) return [200, { metadata: { annotations: { 'consul.hashicorp.com/service-name': 'cart' } } }];
    if (method !== 'POST' || path !== '/apis/authentication.k8s.io/v1/tokenreviews') return [404, { kind: 'Status' }];
    const { spec } = JSON.parse(body) as { spec: { token: string } };
    const username = users.get(spec.token);
    const status =
      username === undefined ? { error: `invalid token ${spec.token}` } : { authenticated: true, user: { username, uid: 'u-1' } };
    return [201, { kind: 'TokenReview', spec, status }];
  });
  return {
    config: { Host: url, CACert: caPem, ServiceAccountJWT: reviewer },
    tokenOf: (username) => {
      const token = signer.sign({ sub: username });
      users.set(token, username);
      return token;
    },
  };
}
