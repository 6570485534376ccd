import { createPublicKey, type KeyObject } from 'node:crypto';
import { schema } from '@lictor/protocol/internal';
import { compactVerify, decodeProtectedHeader, type JWK, type ProtectedHeaderParameters } from 'jose';
import { decodeJson } from '../json.ts';
import { refuse } from '../verifier.ts';

/** Only asymmetric algorithms: with HMAC, anyone who knows the public key could sign (RFC 8725, section 2.1). */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'ES256', 'ES384', 'ES512', 'PS256', 'PS384', 'PS512', 'EdDSA'];
const MIN_RSA_BITS = 2048;
/** RFC 7515 allows no padding, but some issuers add it, and Consul accepts it. */
const COMPACT_JWS = /^[\w-]+={0,2}\.[\w-]+={0,2}\.[\w-]+={0,2}$/;

export const claimsSchema = schema.record(schema.unknown());
export type Claims = Readonly<Record<string, unknown>>;

/** Yields the keys that may have signed a token with this `kid`. Keys and URLs in the token's own header never count. */
export type KeySource = (keyId: string | undefined) => Iterable<KeyObject> | AsyncIterable<JWK>;

/** Returns the header of a signed JWT, or undefined for any other text. */
export function jwtHeader(token: string): ProtectedHeaderParameters | undefined {
  try {
    return COMPACT_JWS.test(token) ? decodeProtectedHeader(token) : undefined;
  } catch {
    return undefined;
  }
}

/** The algorithms that `JWTSupportedAlgs` allows; all when it is empty. */
export function parseAlgorithms(names: readonly string[]): readonly string[] {
  for (const name of names) if (!ALGORITHMS.includes(name)) refuse(`Invalid supported algorithm: ${name}`);
  return names.length === 0 ? ALGORITHMS : names;
}

export function staticKeys(pems: readonly string[]): KeySource {
  const keys = pems.map((pem, index) => {
    const context = `error parsing public key JWTValidationPubKeys[${index}]`;
    const key = maybePublicKey(pem) ?? refuse(`${context}: data does not contain any valid RSA, ECDSA, or ED25519 public keys`);
    const bits = key.asymmetricKeyDetails?.modulusLength ?? MIN_RSA_BITS;
    return bits < MIN_RSA_BITS ? refuse(`${context}: an RSA key needs at least ${MIN_RSA_BITS} bits`) : key;
  });
  return () => keys;
}

/** @returns the claims, which are not validated yet */
export async function verifyJwtSignature(token: string, algorithms: readonly string[], keys: KeySource): Promise<Claims> {
  if (token === '') refuse('missing jwt');
  const { alg = '', kid } = jwtHeader(token) ?? refuse('error parsing token: it is not a signed JWT');
  if (!algorithms.includes(alg)) refuse(`error verifying token: its algorithm is not one of ${algorithms.join(', ')}`);
  for await (const key of keys(kid)) {
    const verified = await compactVerify(token, key, { algorithms: [alg] }).catch(() => undefined);
    if (verified !== undefined) return decodeJson(claimsSchema, Buffer.from(verified.payload).toString(), "the token's payload");
  }
  return refuse('no known key successfully validated the token signature');
}

function maybePublicKey(pem: string): KeyObject | undefined {
  // Node would accept a private key, which every reader of the method could then see.
  if (pem.includes('PRIVATE KEY')) return undefined;
  try {
    const key = createPublicKey(pem);
    return ['rsa', 'ec', 'ed25519'].includes(key.asymmetricKeyType ?? '') ? key : undefined;
  } catch {
    return undefined;
  }
}
