import { generateKeyPairSync } from 'node:crypto';
import { SignJWT } from 'jose';
import { describe, expect, it } from 'vitest';
import { JwtSigner, OpenIdProvider } from '../testing/openid.ts';
import { testVerifierDeps } from '../testing/provider.ts';
import { DOCUMENT_TTL_MS, MAX_DOCUMENT_AGE_MS, MIN_REFETCH_MS } from './issuer.ts';
import { createJwtVerifier } from './jwt.ts';

const signer = new JwtSigner();
const now = testVerifierDeps().clock.now() / 1000;
const create = (config: object) => createJwtVerifier({ JWTValidationPubKeys: [signer.pem], ...config }, testVerifierDeps());
const outcome = (login: Promise<unknown>) => login.then(() => 'accepted', String);

describe('the auth method jwt', () => {
  it.each([
    [{}, { exp: now - 60 }, 'accepted'],
    [{}, { exp: now - 61 }, 'expired'],
    [{ ClockSkewLeeway: -1 }, { exp: now - 1 }, 'expired'],
    [{}, { nbf: now + 61 }, 'not valid yet'],
    [{}, { iat: now - 211 }, 'expired'],
    [{ ExpirationLeeway: '10m' }, { iat: now - 211 }, 'accepted'],
    [{}, { exp: now + 211 }, 'not valid yet'],
    [{ NotBeforeLeeway: '10m' }, { exp: now + 211 }, 'accepted'],
    [{}, {}, 'no issue time'],
    [{ BoundIssuer: 'a' }, { iat: now, iss: 'b' }, 'invalid issuer'],
    [{}, { iat: now, aud: 'a' }, 'no audiences are bound'],
    [{ BoundAudiences: ['a'] }, { iat: now, aud: 'ab' }, 'does not match'],
    [{ BoundAudiences: ['a'] }, { iat: now, aud: ['b', 'a'] }, 'accepted'],
    [{ JWTSupportedAlgs: ['RS256'] }, { iat: now }, 'algorithm'],
    [{ ClaimMappings: { id: 'id' } }, { iat: now, id: 2 ** 60 }, 'error converting'],
  ])('with %j and the claims %j: %s', async (config, claims, expected) => {
    expect(await outcome(create(config).verify(signer.sign(claims)))).toContain(expected);
  });

  it.each(['RS256', 'PS512', 'EdDSA'])('verifies %s', async (alg) => {
    const { publicKey, privateKey } =
      alg === 'EdDSA' ? generateKeyPairSync('ed25519') : generateKeyPairSync('rsa', { modulusLength: 2048 });
    const verifier = create({ JWTValidationPubKeys: [signer.pem, publicKey.export({ type: 'spki', format: 'pem' })] });
    expect(await outcome(verifier.verify(await new SignJWT({ iat: now }).setProtectedHeader({ alg }).sign(privateKey)))).toBe('accepted');
  });

  it('trusts neither the key nor the algorithm that a token brings', async () => {
    const other = new JwtSigner();
    await expect(create({}).verify(other.sign({ iat: now }, { jwk: other.jwk }))).rejects.toThrow('no known key');
    for (const alg of ['none', 'HS256']) await expect(create({}).verify(signer.sign({ iat: now }, { alg }))).rejects.toThrow('algorithm');
  });

  it('maps claims by name and by JSON pointer', async () => {
    const verifier = create({ ClaimMappings: { '/a~1b/1': 'id', constructor: 'absent' }, ListClaimMappings: { 'a/b': 'all', sub: 'one' } });
    const { fields } = await verifier.verify(signer.sign({ iat: now, sub: 'ada', 'a/b': [true, 7, ''] }));
    expect(fields).toEqual({ value: { id: '7' }, list: { all: ['true', '7'], one: ['ada'] } });
  });

  it.each([
    [{ BoundAudience: 'a' }, 'invalid keys: BoundAudience'],
    [{ JWKSURL: 'https://id.test' }, 'exactly one of'],
    [{ OIDCClientID: 'a' }, 'must not be set'],
    [{ JWTSupportedAlgs: ['HS256'] }, 'Invalid supported algorithm'],
    [{ ClaimMappings: { a: 'x', b: 'x' } }, 'multiple mappings'],
  ])('refuses the settings %j', (config, message) => {
    expect(() => create(config)).toThrow(message);
  });

  it.each<[Partial<OpenIdProvider>, object, string]>([
    [{ keyMembers: { key_ops: ['sign', 'verify'] } }, {}, 'accepted'],
    [{ keyMembers: { use: 'jwt-svid' } }, {}, 'accepted'],
    [{ keyMembers: { use: '', alg: '', d: '', n: null, key_ops: [], x5c: [] } }, {}, 'accepted'],
    [{ keyMembers: { alg: 'ES384' } }, {}, 'accepted'],
    [{ otherKeys: [null, 'k', { kty: 'AKP' }, { kty: 'RSA' }] }, {}, 'accepted'],
    [{}, { kid: undefined }, 'accepted'],
    [{}, { kid: '' }, 'accepted'],
    [{}, { kid: 'other' }, 'no known key'],
    [{ keyMembers: { kid: '' } }, {}, 'no known key'],
    [{ otherKeys: [{ kty: 'oct', k: 'c2VjcmV0' }] }, { alg: 'HS256', kid: '' }, 'algorithm'],
  ])('reads a key set with %j as Consul does, for the header %j: %s', async (changes, header, expected) => {
    const deps = testVerifierDeps();
    const provider = Object.assign(await OpenIdProvider.start(deps.clock), changes);
    const verifier = createJwtVerifier({ JWKSURL: `${provider.url}/keys`, JWKSCACert: provider.caPem }, deps);
    expect(await outcome(verifier.verify(provider.signer.sign({ iat: now }, header)))).toContain(expected);
  });

  it('accepts a padded signature', async () => {
    expect(await outcome(create({}).verify(`${signer.sign({ iat: now })}==`))).toBe('accepted');
  });

  it('says when it is written that the key set has no usable key', async () => {
    const deps = testVerifierDeps();
    const provider = Object.assign(await OpenIdProvider.start(deps.clock), { keyMembers: { kty: 'AKP' } });
    const verifier = createJwtVerifier({ JWKSURL: `${provider.url}/keys`, JWKSCACert: provider.caPem }, deps);
    await expect(verifier.probe?.()).rejects.toThrow('no key that can verify');
  });

  it('follows a rotation of keys at a limited rate, and uses known keys through an outage of limited length', async () => {
    const deps = testVerifierDeps();
    const provider = await OpenIdProvider.start(deps.clock);
    const verifier = createJwtVerifier({ JWKSURL: `${provider.url}/keys`, JWKSCACert: provider.caPem }, deps);
    const login = () => outcome(verifier.verify(provider.signer.sign({ iat: deps.clock.now() / 1000 })));
    expect(await Promise.all([login(), login()])).toEqual(['accepted', 'accepted']);
    provider.signer = signer;
    expect(await login()).toContain('no known key');
    expect(provider.paths).toHaveLength(1);
    await deps.clock.advance(MIN_REFETCH_MS);
    expect(await login()).toBe('accepted');
    provider.isDown = true;
    await deps.clock.advance(DOCUMENT_TTL_MS);
    expect(await login()).toBe('accepted');
    await deps.clock.advance(MAX_DOCUMENT_AGE_MS);
    expect(await login()).toContain('status 503');
  });

  it.each([
    [{}, 'accepted'],
    [{ issuer: 'other' }, 'calls itself'],
    [{ jwks_uri: 'http://internal.test/keys' }, 'must use https'],
  ])('checks the discovery document (CVE-2026-41413): %j', async (discovery, expected) => {
    const deps = testVerifierDeps();
    const provider = Object.assign(await OpenIdProvider.start(deps.clock), { discovery });
    const verifier = createJwtVerifier({ OIDCDiscoveryURL: provider.url, OIDCDiscoveryCACert: provider.caPem }, deps);
    expect(await outcome(verifier.verify(provider.signer.sign({ iss: provider.url, exp: now })))).toContain(expected);
  });
});
