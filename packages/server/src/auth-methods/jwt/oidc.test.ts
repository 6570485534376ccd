import { generateKeyPairSync, verify } from 'node:crypto';
import { assert, describe, expect, it } from 'vitest';
import { JwtSigner, OpenIdProvider } from '../testing/openid.ts';
import { testVerifierDeps } from '../testing/provider.ts';
import { createOidcVerifier, MAX_PENDING_LOGINS, PENDING_LOGIN_TTL_MS } from './oidc.ts';

async function setUp(changes: Partial<OpenIdProvider> = {}, config: object = {}) {
  const deps = testVerifierDeps();
  const provider = Object.assign(await OpenIdProvider.start(deps.clock), changes);
  const { browserLogin } = createOidcVerifier({ ...provider.config, ...config }, deps);
  assert(browserLogin);
  return {
    ...deps,
    begin: (RedirectURI = 'http://127.0.0.1:1234/oidc/callback') =>
      browserLogin.begin({ AuthMethod: '', RedirectURI, ClientNonce: 'n', Meta: { a: 'b' } }),
    finish: (url: string, ClientNonce = 'n') => {
      const query = provider.authorize(url).searchParams;
      return browserLogin.finish({ AuthMethod: '', State: query.get('state') ?? '', Code: query.get('code') ?? '', ClientNonce });
    },
  };
}

describe('the auth method oidc', () => {
  it('logs a user in once, with claims from userinfo, and logs no token', async () => {
    const { begin, finish, logger } = await setUp({}, { VerboseOIDCLogging: true });
    const url = await begin();
    expect(await finish(url)).toMatchObject({
      meta: { a: 'b' },
      identity: { fields: { value: { user: 'ada' }, list: { groups: ['ops'] } } },
    });
    await expect(finish(url)).rejects.toThrow('missing OAuth state');
    expect(JSON.stringify(logger.lines)).toContain('ada');
    expect(JSON.stringify(logger.lines)).not.toMatch(/canary|eyJ/);
  });

  it.each([
    [{ idClaims: { nonce: 'other' } }, 'nonce'],
    [{ idClaims: { aud: 'other' } }, 'another client'],
    [{ idClaims: { iss: 'other' } }, 'issuer'],
    [{ idClaims: { exp: 1 } }, 'expired'],
    [{ userInfo: { sub: 'other' } }, 'another subject'],
    [{ isClient: () => false }, 'invalid_client'],
  ])('refuses the answer %j', async (changes, message) => {
    const { begin, finish } = await setUp(changes);
    await expect(finish(await begin())).rejects.toThrow(message);
  });

  it.each<[string, OpenIdProvider['signUserInfo'], string]>([
    ['issuer and audience', ({ signer, userInfo, url }) => signer.sign({ ...userInfo, iss: url, aud: ['lictor'] }), '"groups":["ops"]'],
    ['neither', ({ signer, userInfo }) => signer.sign(userInfo), '"groups":["ops"]'],
    ['another key', ({ signer, userInfo }) => new JwtSigner().sign(userInfo, { kid: signer.jwk.kid }), 'no known key'],
    ['the algorithm none', ({ signer, userInfo }) => signer.sign(userInfo, { alg: 'none' }), 'algorithm'],
    ['another issuer', ({ signer, userInfo }) => signer.sign({ ...userInfo, iss: 'other' }), 'issuer'],
    ['another audience', ({ signer, userInfo }) => signer.sign({ ...userInfo, aud: 'other' }), 'another client'],
    ['another subject', ({ signer }) => signer.sign({ sub: 'other' }), 'another subject'],
  ])('verifies a signed userinfo answer with %s', async (_name, signUserInfo, expected) => {
    const { begin, finish } = await setUp({ signUserInfo });
    expect(await finish(await begin()).then(({ identity }) => JSON.stringify(identity.fields), String)).toContain(expected);
  });

  it('refuses other redirect URIs and other clients', async () => {
    const { begin, finish } = await setUp();
    await expect(begin('http://127.0.0.1:1@other.test/oidc/callback')).rejects.toThrow('unauthorized redirect_uri');
    await expect(finish(await begin(), 'other')).rejects.toThrow('client nonce');
  });

  it('limits the number and age of pending logins', async () => {
    const { begin, finish, clock } = await setUp();
    const [first = '', second = '', third = ''] = await Promise.all(Array.from({ length: MAX_PENDING_LOGINS + 1 }, () => begin()));
    await expect(finish(first)).rejects.toThrow('Expired');
    await finish(second);
    await clock.advance(PENDING_LOGIN_TTL_MS);
    await expect(finish(third)).rejects.toThrow('Expired');
  });

  it('authenticates with a signed assertion', async () => {
    const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const isClient: OpenIdProvider['isClient'] = (_header, form) => {
      const [header, claims, signature = ''] = form.get('client_assertion')?.split('.') ?? [];
      return verify('sha256', Buffer.from(`${header}.${claims}`), publicKey, Buffer.from(signature, 'base64url'));
    };
    const PrivateKey = { PemKey: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
    const { begin, finish } = await setUp({ isClient }, { OIDCClientSecret: '', OIDCClientAssertion: { PrivateKey } });
    expect((await finish(await begin())).identity.variables.get('value.user')).toBe('ada');
  });
});
