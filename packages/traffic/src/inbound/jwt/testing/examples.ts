import { constants, createHmac, createPrivateKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { createTestCa } from '@lictor/pki/testing';

/** A key set and a token. Whatever an example leaves out is valid: an RSA key with the ID `k`, and a token that it has signed by RS256. */
export interface JwtExample {
  readonly name: string;
  readonly isValid: boolean;
  /** Why Envoy decides otherwise. */
  readonly unlikeEnvoy?: string;
  /** Members that are added to the key. */
  readonly key?: object;
  readonly keySet?: object;
  readonly header?: { readonly alg?: string; readonly [name: string]: unknown };
  readonly claims?: object;
  /** The provider's `Audiences`. Default: `api`, which is the token's `aud`. */
  readonly audiences?: readonly string[];
  /** A private key, or the secret of an HMAC. */
  readonly signer?: KeyObject | string;
  readonly isPadded?: boolean;
}

type KeyPair = Readonly<Record<'publicKey' | 'privateKey', KeyObject>>;
type Details = Omit<JwtExample, 'name' | 'isValid'>;

const RSA = generateKeyPairSync('rsa', { modulusLength: 2048 });
const SHORT_RSA = generateKeyPairSync('rsa', { modulusLength: 1024 });
const P256 = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const P384 = generateKeyPairSync('ec', { namedCurve: 'P-384' });
const ED25519 = generateKeyPairSync('ed25519');
const SECRET = 'a secret of at least thirty-two bytes';
const RSA_KEY = jwkOf(RSA);
const MODULUS = Buffer.from(RSA_KEY.n ?? '', 'base64url');
const RSA_CA = await createTestCa({ keyType: 'rsa', keyBits: 2048 });

const LENIENT = 'the built-in proxy has always accepted it, and the signature is valid';

const valid = (name: string, details: Details = {}): JwtExample => ({ name, isValid: true, ...details });
const invalid = (name: string, details: Details): JwtExample => ({ name, isValid: false, ...details });
const signedBy = (pair: KeyPair, alg: string, members: object = {}): Details => ({
  keySet: { keys: [{ ...jwkOf(pair), ...members }] },
  header: { alg },
  signer: pair.privateKey,
});

/** The quick test beside the verifier pins these outcomes, and a long test compares them with real Envoy. */
export const JWT_EXAMPLES: readonly JwtExample[] = [
  valid('a plain RSA key'),
  valid('key_ops with sign and verify', { key: { key_ops: ['sign', 'verify'] } }),
  valid('key_ops without verify', { key: { key_ops: ['sign'] } }),
  valid('empty key_ops', { key: { key_ops: [] } }),
  valid('the use jwt-svid', { key: { use: 'jwt-svid' } }),
  valid('the use enc', { key: { use: 'enc' } }),
  valid('empty members', { key: { kid: '', alg: '', use: '', crv: '', x: '', d: '', x5c: [], x5t: '' } }),
  valid('members that are null', { key: { kid: null, alg: null, use: null, key_ops: null, d: null } }),
  valid('a key ID that is a number', { key: { kid: 7 } }),
  valid('private members', { key: RSA.privateKey.export({ format: 'jwk' }) }),
  valid('a damaged certificate beside the numbers', { key: { x5c: ['AAAA'], ext: false } }),
  valid('a padded modulus', { key: { n: `${RSA_KEY.n}==` } }),
  valid('a modulus with a sign byte', { key: { n: withSignByte(RSA_KEY.n) } }),
  valid('a modulus in standard base64', { key: { n: MODULUS.toString('base64') }, unlikeEnvoy: LENIENT }),
  valid('unknown and broken keys beside a good one', {
    keySet: { keys: [null, 'k', [], {}, { kty: 'AKP' }, { kty: 'RSA', n: 1 }, { kty: 'EC', x: 'AQ', y: 'AQ' }, RSA_KEY, { kty: 'oct' }] },
  }),
  valid('another key with the same ID', { keySet: { keys: [jwkOf(P256), RSA_KEY] } }),
  valid('other members beside the keys', { keySet: { spiffe_sequence: 1, keys: [RSA_KEY] } }),
  valid('certificates by key ID', { keySet: { k: RSA_CA.rootPem }, signer: createPrivateKey(RSA_CA.signer.key.pem.reveal()) }),
  invalid('no key', { keySet: { keys: [] } }),
  invalid('a key outside of a set', { keySet: RSA_KEY }),

  valid('a key without an ID', { key: { kid: undefined } }),
  valid('a token without a key ID', { header: { kid: undefined } }),
  valid('a token with an empty key ID', { header: { kid: '' } }),
  invalid('another key ID', { header: { kid: 'other' } }),
  valid('the algorithm of the key', { key: { alg: 'RS256' } }),
  invalid('another algorithm than that of the key', { key: { alg: 'RS512' } }),
  invalid('a key for RSA-OAEP', { key: { alg: 'RSA-OAEP' } }),
  valid('PS384', { header: { alg: 'PS384' } }),
  valid('ES384', signedBy(P384, 'ES384')),
  valid('EdDSA', signedBy(ED25519, 'EdDSA')),
  valid('a curve that only the algorithm names', signedBy(P384, 'ES384', { crv: undefined, alg: 'ES384' })),
  valid('neither curve nor algorithm', signedBy(P256, 'ES256', { crv: '' })),
  valid('a coordinate with a sign byte', signedBy(P256, 'ES256', { x: withSignByte(jwkOf(P256).x) })),
  valid('a shared secret', { keySet: { keys: [{ kty: 'oct', k: btoa(SECRET) }] }, header: { alg: 'HS256' }, signer: SECRET }),
  invalid('an empty shared secret', { keySet: { keys: [{ kty: 'oct', k: '' }] }, header: { alg: 'HS256' }, signer: '' }),
  invalid('the algorithm none', { header: { alg: 'none' } }),
  invalid('the algorithm none in key and token', { key: { alg: 'none' }, header: { alg: 'none' } }),
  invalid('an HMAC with the public key', {
    header: { alg: 'HS256' },
    signer: RSA.publicKey.export({ type: 'spki', format: 'pem' }).toString(),
  }),
  invalid('an HMAC with a stray member of an RSA key', { key: { k: btoa(SECRET) }, header: { alg: 'HS256' }, signer: SECRET }),
  invalid('an RSA key of 1024 bits', { ...signedBy(SHORT_RSA, 'RS256'), unlikeEnvoy: 'RFC 7518, section 3.3, requires 2048 bits' }),
  invalid('an unknown critical header', { header: { crit: ['x'], x: 1 }, unlikeEnvoy: 'RFC 7515, section 4.1.11, requires the refusal' }),
  valid('a padded token', { isPadded: true }),

  valid('a list of audiences', { claims: { aud: ['other', 'api'] } }),
  valid('an audience with scheme and slash', { claims: { aud: 'https://api/' } }),
  valid('a configured audience with scheme and slash', { audiences: ['other', 'https://api/'] }),
  valid('audiences with different schemes', { audiences: ['http://api'], claims: { aud: ['https://api'] } }),
  valid('any audience when none is configured', { audiences: [], claims: { aud: 'other' } }),
  invalid('an audience with another scheme', { claims: { aud: 'spiffe://api' } }),
  invalid('an audience with the scheme in capitals', { claims: { aud: 'HTTPS://api' } }),
  invalid('an audience with two slashes', { claims: { aud: 'api//' } }),
  invalid('an audience with a path', { claims: { aud: 'https://api/v1' } }),
  invalid('an audience in capitals', { claims: { aud: 'API' } }),
  invalid('no audience', { claims: { aud: undefined } }),
  invalid('an empty list of audiences', { claims: { aud: [] } }),
  invalid('no issuer', { claims: { iss: undefined } }),
  valid('times with fractions', { claims: { iat: 1.5, nbf: 1.5, exp: 4e9 + 0.5 } }),
  invalid('a time that is text', { claims: { exp: '4000000000' } }),
  invalid('the expiry 0', { claims: { exp: 0 }, unlikeEnvoy: 'Envoy takes it for a token that never expires' }),
  valid('a subject that is a number', { claims: { sub: 7 }, unlikeEnvoy: LENIENT }),
];

export function keySetOf({ key, keySet }: JwtExample): string {
  return JSON.stringify(keySet ?? { keys: [{ ...RSA_KEY, ...key }] });
}

/** Signs without the library that verifies. */
export function tokenOf({ header, claims, signer = RSA.privateKey, isPadded }: JwtExample, issuer: string): string {
  const encode = (bytes: Buffer): string => bytes.toString('base64url').padEnd(isPadded ? Math.ceil(bytes.length / 3) * 4 : 0, '=');
  const alg = header?.alg ?? 'RS256';
  const parts = [
    { kid: 'k', ...header, alg },
    { iss: issuer, aud: 'api', ...claims },
  ];
  const signed = parts.map((part) => encode(Buffer.from(JSON.stringify(part)))).join('.');
  return `${signed}.${encode(signatureOf(Buffer.from(signed), alg, signer))}`;
}

function signatureOf(signed: Buffer, alg: string, key: KeyObject | string): Buffer {
  if (alg === 'none') return Buffer.alloc(0);
  const hash = `sha${alg.slice(2)}`;
  if (typeof key === 'string') return createHmac(hash, key).update(signed).digest();
  const pss = alg.startsWith('PS') && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  return sign(alg === 'EdDSA' ? undefined : hash, signed, { key, dsaEncoding: 'ieee-p1363', ...pss });
}

function jwkOf({ publicKey }: KeyPair): { readonly kid: string; readonly n?: string; readonly x?: string } {
  return { ...publicKey.export({ format: 'jwk' }), kid: 'k' };
}

function withSignByte(number = ''): string {
  return Buffer.concat([Buffer.of(0), Buffer.from(number, 'base64url')]).toString('base64url');
}
