import { until } from '@lictor/test-kit';
import { describe, expect, it, vi } from 'vitest';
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
    [['vault', 'lictor'], 'lictor', 'accepted'],
    [['vault'], 'lictor', 'invalid token'],
    [[], 'lictor', 'invalid token'],
    [['lictor'], undefined, 'not valid for any bound audience'],
  ])('with the bound audiences %j and a token for %s: %s', async (BoundAudiences, audience, expected) => {
    const { config, tokenOf } = await startKubernetes();
    const verifier = createKubernetesVerifier({ ...config, BoundAudiences }, testVerifierDeps());
    expect(await verifier.verify(tokenOf('system:serviceaccount:shop:web', audience)).then(() => 'accepted', String)).toContain(expected);
  });

  it('repeats the review and the lookup of the account when the API asks for a pause', async () => {
    const { config, tokenOf, nextAnswers } = await startKubernetes();
    const deps = testVerifierDeps();
    const timers = vi.spyOn(deps.clock, 'setTimer');
    nextAnswers.push([429, '', { 'retry-after': '1' }], undefined, [503, '', { 'retry-after': '2' }]);
    const login = createKubernetesVerifier(config, deps).verify(tokenOf('system:serviceaccount:shop:web'));
    for (const pauseMs of [1000, 2000]) {
      await until(() => timers.mock.calls.some(([delayMs]) => delayMs === pauseMs), 'the login pauses');
      await deps.clock.advance(pauseMs);
    }
    expect((await login).variables.get('serviceaccount.name')).toBe('web');
  });

  it.each([
    [{ BoundAudiences: [''] }, 'empty audience'],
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
