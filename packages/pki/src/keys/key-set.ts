import { X509Certificate } from 'node:crypto';
import { maybeParseJson } from '@lictor/base';

/** A key with which the signatures of JWTs are verified. */
export interface JwtKey {
  /** The key's `kid`; empty when it has none. */
  readonly id: string;
  /** The key's `alg`; empty when it has none. */
  readonly algorithm: string;
  /** Only the members that verification needs, in the canonical form of RFC 7518, section 6. */
  readonly jwk: { readonly kty: string; readonly [member: string]: string };
}

type Members = Readonly<Record<string, unknown>>;

const MAX_KEYS = 256;
/** Limits the certificates in a key set, because all of them are parsed at once. Plain keys are imported only when a token needs them. */
const MAX_CERTIFICATES = 32;
const CURVES = [
  { crv: 'P-256', alg: 'ES256', bytes: 32 },
  { crv: 'P-384', alg: 'ES384', bytes: 48 },
  { crv: 'P-521', alg: 'ES512', bytes: 66 },
];

/**
 * Reads a JSON Web Key Set as leniently as Envoy and Consul do, because its operator cannot change what an identity provider publishes.
 *
 * 1. `use` and `key_ops` restrict nothing, and a private member is ignored. A member that is empty or no string counts as absent.
 * 2. A key of an unknown type or without its members is skipped (RFC 7517, section 5), so the result may be empty.
 * 3. Numbers may be in either alphabet of base64, padded or not, and have any count of leading zeros.
 * 4. An object of PEM certificates by key ID, as Google publishes it, is a key set too.
 *
 * @throws Error, whose message never has any of the content
 */
export function readKeySet(text: string): readonly JwtKey[] {
  const document = membersOf(maybeParseJson(text));
  const listed = Array.isArray(document['keys']) ? (document['keys'] as readonly unknown[]) : keysOfCertificates(document);
  if (listed === undefined) throw new Error('the content is not a JSON Web Key Set');
  if (listed.length > MAX_KEYS) throw new Error(`the key set has more than ${MAX_KEYS} keys`);
  return listed.map(membersOf).flatMap((key) => {
    const jwk = verificationMembers(key);
    if (jwk === undefined || Object.values(jwk).includes('')) return [];
    return [{ id: textOf(key['kid']), algorithm: textOf(key['alg']), jwk }];
  });
}

/** Reads a document of PEM certificates by key ID. The result is undefined unless every member is a certificate. */
function keysOfCertificates(document: Members): readonly Members[] | undefined {
  const certificates = Object.entries(document);
  if (certificates.length === 0 || certificates.length > MAX_CERTIFICATES) return undefined;
  try {
    return certificates.map(([kid, pem]) => ({ ...new X509Certificate(textOf(pem)).publicKey.export({ format: 'jwk' }), kid }));
  } catch {
    return undefined;
  }
}

/** Returns the members that verification needs for the key's type. A member that the key lacks is empty in the result. */
function verificationMembers(key: Members): JwtKey['jwk'] | undefined {
  const { kty, crv, alg } = key;
  switch (kty) {
    case 'RSA':
      return { kty, n: encodeNumber(key['n']), e: encodeNumber(key['e']) };
    case 'EC': {
      // Envoy takes an absent curve from the algorithm, and P-256 when both are absent.
      const curve = CURVES.find((each) => (textOf(crv) === '' ? each.alg === (textOf(alg) || 'ES256') : each.crv === crv));
      return curve && { kty, crv: curve.crv, x: encodeNumber(key['x'], curve.bytes), y: encodeNumber(key['y'], curve.bytes) };
    }
    case 'OKP':
      return crv === 'Ed25519' ? { kty, crv, x: bytesOf(key['x']).toString('base64url') } : undefined;
    case 'oct':
      return { kty, k: bytesOf(key['k']).toString('base64url') };
    default:
      return undefined;
  }
}

/**
 * Encodes a number in its canonical form. Java writes a sign byte before a number, and other libraries drop the leading zeros that a
 * coordinate must have.
 */
function encodeNumber(member: unknown, minBytes = 0): string {
  const bytes = bytesOf(member);
  const start = bytes.findIndex((byte) => byte !== 0);
  if (start < 0) return '';
  const digits = bytes.subarray(start);
  return Buffer.concat([Buffer.alloc(Math.max(0, minBytes - digits.length)), digits]).toString('base64url');
}

/** Decodes a member from base64 or base64url; Node's decoder accepts both alphabets. */
function bytesOf(member: unknown): Buffer {
  return Buffer.from(textOf(member), 'base64');
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function membersOf(value: unknown): Members {
  return typeof value === 'object' && value !== null ? (value as Members) : {};
}
