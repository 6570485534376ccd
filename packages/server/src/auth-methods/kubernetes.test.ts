import { describe, expect, it } from 'vitest';
import { createKubernetesVerifier } from './kubernetes.ts';
import { startKubernetes } from './testing/kubernetes.ts';
import { JwtSigner } from './testing/openid.ts';
import { testVerifierDeps } from './testing/provider.ts';

describe('the auth method kubernetes', () => {
  it.each([
    ['web', 'web'],
    ['renamed', 'cart'],
  ])('gives the service account %s the name %s', async (account, name) => {
    const { config, tokenOf } = await startKubernetes();
    const { fields } = await createKubernetesVerifier(config, testVerifierDeps()).verify(tokenOf(`system:serviceaccount:shop:${account}`));
    expect(fields).toEqual({ serviceaccount: { namespace: 'shop', name, uid: 'u-1' } });
  });

  it('refuses unknown tokens without showing them, other users and deleted accounts', async () => {
    const { config, tokenOf } = await startKubernetes();
    const verifier = createKubernetesVerifier(config, testVerifierDeps());
    await expect(verifier.verify(new JwtSigner().sign({}))).rejects.toThrow(/^lookup failed: invalid token <hidden>$/);
    await expect(verifier.verify(tokenOf('ada'))).rejects.toThrow('not a service account');
    await expect(verifier.verify(tokenOf('system:serviceaccount:shop:gone'))).rejects.toThrow(/annotation lookup failed.*404/);
  });

  it.each([
    [{ ServiceAccountJWT: '' }, 'is required'],
    [{ ServiceAccountJWT: './token' }, 'not a valid JWT'],
    [{ CACert: '@ca.pem' }, 'error parsing kubernetes ca cert'],
    [{ token_path: './token' }, 'invalid keys: token_path'],
    [{ Host: 'file:///token' }, 'must be a URL'],
  ])('takes no file and no credential of the machine (CVE-2026-2808): %j', async (change, message) => {
    const { config } = await startKubernetes();
    expect(() => createKubernetesVerifier({ ...config, ...change }, testVerifierDeps())).toThrow(message);
  });
});
