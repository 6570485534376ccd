import type { Clock } from '@lictor/base';
import type { JwtProvider } from '@lictor/mesh/internal';
import type { JwtKey } from '@lictor/pki/internal';
import type { JWSHeaderParameters, JWTPayload } from 'jose';
import { KeyCache, type KeyCacheDeps } from './key-cache.ts';

/** The claims of a valid token, or why it is not valid. The reasons are Envoy's, and callers see them. */
export type Verification = JWTPayload | string;

const MAX_TOKEN_LENGTH = 32 * 1024;
const DEFAULT_CACHE_SIZE = 100;
const MAX_CACHE_SIZE = 10_000;
const BAD_SIGNATURE = 'Jwt verification fails';
const BAD_CLAIMS: Readonly<Record<string, string>> = {
  iss: 'Jwt issuer is not configured',
  aud: 'Audiences in Jwt are not allowed',
  exp: 'Jwt is expired',
  nbf: 'Jwt not yet valid',
};

/** Verifies the tokens of one provider, and remembers valid ones until they expire or the keys are read again. */
export class JwtVerifier {
  readonly #provider: JwtProvider;
  readonly #audiences: ReadonlySet<string>;
  readonly #clock: Clock;
  readonly #keys: KeyCache;
  readonly #valid = new Map<string, { readonly claims: JWTPayload; readonly keys: readonly JwtKey[] }>();

  constructor(provider: JwtProvider, deps: KeyCacheDeps) {
    this.#provider = provider;
    this.#audiences = new Set(provider.Audiences.map(bareAudience));
    this.#clock = deps.clock;
    this.#keys = new KeyCache(provider.JSONWebKeySet ?? {}, deps);
  }

  /** Verifies a token, synchronously when it is in the cache. A returned promise never rejects. */
  verify(token: string): Verification | Promise<Verification> {
    if (token.length > MAX_TOKEN_LENGTH) return `Jwt is longer than ${MAX_TOKEN_LENGTH} characters`;
    const known = this.#valid.get(token);
    if (known !== undefined && known.keys === this.#keys.current() && !this.#hasExpired(known.claims)) return known.claims;
    this.#valid.delete(token);
    return this.#verifyAnew(token).catch(() => 'Jwt is not in the form of Header.Payload.Signature');
  }

  #hasExpired({ exp }: JWTPayload): boolean {
    return exp !== undefined && this.#clock.now() / 1000 >= exp + this.#provider.ClockSkewSeconds;
  }

  async #verifyAnew(token: string): Promise<Verification> {
    const { decodeJwt, decodeProtectedHeader } = await import('jose');
    const header = decodeProtectedHeader(token);
    const { iss, aud } = decodeJwt(token);
    // A token that is meant for another provider must not wait for the keys of this one.
    if (this.#provider.Issuer !== '' && iss !== this.#provider.Issuer) return describeClaim('iss');
    if (!this.#allowsAudience(aud)) return describeClaim('aud');
    const keys = this.#keys.current() ?? (await this.#keys.refresh());
    if (keys === undefined) return 'Jwks could not be read';
    const outcome = await this.#verifyWith(keys, token, header);
    if (outcome !== BAD_SIGNATURE) return outcome;
    // The provider may have rotated its keys.
    const newest = (await this.#keys.refresh()) ?? keys;
    return newest === keys ? outcome : this.#verifyWith(newest, token, header);
  }

  #allowsAudience(claim: unknown): boolean {
    return this.#audiences.size === 0 || [claim].flat().some((each) => typeof each === 'string' && this.#audiences.has(bareAudience(each)));
  }

  async #verifyWith(keys: readonly JwtKey[], token: string, header: JWSHeaderParameters): Promise<Verification> {
    const { errors, jwtVerify } = await import('jose');
    const options = { currentDate: new Date(this.#clock.now()), clockTolerance: this.#provider.ClockSkewSeconds };
    for (const { jwk } of keys.filter((key) => mayHaveSigned(key, header))) {
      try {
        // The library refuses `none`, and any algorithm that does not belong to the type of the key.
        const { payload } = await jwtVerify(token, jwk, options);
        this.#remember(token, payload, keys);
        return payload;
      } catch (error) {
        if (error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed) return describeClaim(error.claim);
      }
    }
    return BAD_SIGNATURE;
  }

  #remember(token: string, claims: JWTPayload, keys: readonly JwtKey[]): void {
    const size = Math.min(this.#provider.CacheConfig?.Size || DEFAULT_CACHE_SIZE, MAX_CACHE_SIZE);
    if (this.#valid.size >= size) this.#valid.delete(this.#valid.keys().next().value ?? '');
    this.#valid.set(token, { claims, keys });
  }
}

/** Envoy compares audiences without `http://` or `https://` and without one final slash. */
function bareAudience(audience: string): string {
  return audience.replace(/^https?:\/\/|\/$/g, '');
}

/** Whether a key is a candidate for a token. As in Envoy, the key IDs have to be equal only when both the key and the token have one. */
function mayHaveSigned({ id, algorithm }: JwtKey, { kid = '', alg }: JWSHeaderParameters): boolean {
  return (id === '' || kid === '' || id === kid) && (algorithm === '' || algorithm === alg);
}

function describeClaim(claim: string): string {
  return BAD_CLAIMS[claim] ?? `Jwt has an invalid claim ${claim}`;
}
