import { refuse } from '../verifier.ts';
import type { Claims } from './signature.ts';

const DEFAULT_LIFE_MS = 150_000;
const DEFAULT_SKEW_MS = 60_000;

/**
 * The tolerances for a token's times, in ms. As in Consul, 0 or an absent value selects the default, and a negative value means no
 * tolerance.
 */
export interface Leeways {
  /** The life of a token without `exp`. */
  readonly ExpirationLeeway?: number;
  /** How long before `exp` a token without `nbf` and `iat` becomes valid. */
  readonly NotBeforeLeeway?: number;
  readonly ClockSkewLeeway?: number;
}

export function validateClaimTimes(claims: Claims, nowMs: number, leeways: Leeways = {}): void {
  const startMs = Math.max(timeMs(claims, 'iat'), timeMs(claims, 'nbf'));
  const endMs = timeMs(claims, 'exp');
  if (startMs === 0 && endMs === 0) refuse('no issue time, notbefore, or expiration time encoded in token');
  const validFromMs = startMs || endMs - leewayMs(leeways.NotBeforeLeeway, DEFAULT_LIFE_MS);
  const validUntilMs = endMs || startMs + leewayMs(leeways.ExpirationLeeway, DEFAULT_LIFE_MS);
  const skewMs = leewayMs(leeways.ClockSkewLeeway, DEFAULT_SKEW_MS);
  if (nowMs + skewMs < validFromMs) refuseClaims('token not valid yet (nbf)');
  if (nowMs - skewMs > validUntilMs) refuseClaims('token is expired (exp)');
}

/** Requires the claim `iss` to equal `issuer`, unless `issuer` is empty. */
export function validateIssuer(claims: Claims, issuer: string): void {
  if (issuer !== '' && claims['iss'] !== issuer) refuseClaims('invalid issuer claim (iss)');
}

/** Requires the claim `aud` to contain one of the bound audiences, unless none is bound. */
export function validateAudience(claims: Claims, bound: readonly string[]): void {
  const audiences = audiencesOf(claims);
  if (bound.length > 0 && !bound.some((each) => audiences.includes(each))) refuseClaims('aud claim does not match any bound audience');
}

/** The claims that every token of an OpenID provider has (OpenID Connect Core 1.0, section 2). */
export function validateOpenIdClaims(claims: Claims, issuer: string): void {
  validateIssuer(claims, issuer);
  if (timeMs(claims, 'exp') === 0) refuseClaims('token has no expiration time (exp)');
}

export function audiencesOf(claims: Claims): readonly unknown[] {
  return [claims['aud'] ?? []].flat();
}

export function refuseClaims(reason: string): never {
  return refuse(`error validating claims: ${reason}`);
}

function timeMs(claims: Claims, name: string): number {
  const seconds = claims[name] ?? 0;
  return typeof seconds === 'number' && Number.isFinite(seconds) ? seconds * 1000 : refuseClaims(`${name} is not a number`);
}

function leewayMs(configuredMs: number | undefined, defaultMs: number): number {
  return Math.max(0, configuredMs || defaultMs);
}
