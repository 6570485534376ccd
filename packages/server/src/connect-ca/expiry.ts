import { parseCertificate } from '@lictor/pki/internal';
import { type CertificateLife, expiresSoon, secondsLeft } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import type { CaRootFields } from '../fsm/commands/connect-ca.ts';
import { signingIntermediateOf } from './chain.ts';
import { readActiveRoot, rfc3339 } from './roots.ts';

const ROOT_EXPIRY_GAUGE = 'mesh.active-root-ca.expiry';
const SIGNING_EXPIRY_GAUGE = 'mesh.active-signing-ca.expiry';
/** A root is valid from the moment of its creation, and the next leader's clock may be a little behind. */
const CLOCK_SKEW_MS = 60_000;

/**
 * When to replace a root: in the last tenth of its lifetime, or earlier when less than four lifetimes of a leaf remain, so that all services
 * have the new root in time. It is never replaced in the first half of its lifetime. Consul only warns, and its mesh stops working when the
 * root expires.
 */
export function rootRenewalAtMs({ notBeforeMs, notAfterMs }: CertificateLife, leafTtlMs: number): number {
  const lifetimeMs = notAfterMs - notBeforeMs;
  return notAfterMs - Math.min(lifetimeMs / 2, Math.max(lifetimeMs / 10, 4 * leafTtlMs));
}

export interface RenewalOptions {
  readonly hasNewConfig?: boolean;
}

/**
 * When to replace the intermediate of a root: after half of its lifetime, as in Consul, or earlier when `LeafCertTTL` was raised so far that a
 * leaf would soon not fit into the rest. Only a new configuration has it replaced in the first quarter, so that renewals cannot follow each
 * other when the provider makes no longer ones.
 * @returns Infinity without an intermediate, and for one that lasts as long as the root, because no other could last longer.
 */
export function intermediateRenewalAtMs(root: CaRootFields, leafTtlMs: number, { hasNewConfig = false }: RenewalOptions = {}): number {
  const { notBeforeMs, notAfterMs } = signingLifeOf(root);
  if (notAfterMs >= Date.parse(root.NotAfter)) return Number.POSITIVE_INFINITY;
  const lifetimeMs = notAfterMs - notBeforeMs;
  const restMs = Math.max(lifetimeMs / 2, 1.5 * leafTtlMs);
  return notAfterMs - (hasNewConfig ? restMs : Math.min(0.75 * lifetimeMs, restMs));
}

/** Whether a certificate was made by a clock that was ahead of this one, so that nobody accepts it yet. */
export function isFromFuture({ notBeforeMs }: CertificateLife, nowMs: number): boolean {
  return notBeforeMs - nowMs > CLOCK_SKEW_MS;
}

/**
 * Whether to replace a root from the future. It may be this clock that is wrong, so the new root must be far from its end by the other
 * clock too.
 */
export function replacesFutureRoot(life: CertificateLife, nowMs: number): boolean {
  return isFromFuture(life, nowMs) && life.notBeforeMs - nowMs < (life.notAfterMs - life.notBeforeMs) / 2;
}

/** The life of the certificate in a root's chain whose validity begins last: the root itself, or its signing intermediate. */
export function latestLifeOf(root: CaRootFields): CertificateLife {
  const [rootLife, signingLife] = [rootLifeOf(root), signingLifeOf(root)];
  return rootLife.notBeforeMs > signingLife.notBeforeMs ? rootLife : signingLife;
}

export function rootLifeOf({ NotBefore, NotAfter }: CaRootFields): CertificateLife {
  return { notBeforeMs: Date.parse(NotBefore), notAfterMs: Date.parse(NotAfter) };
}

/**
 * Sets the gauges, and warns of certificates that expire soon. It reads only the replicated state, so it also works while the provider is
 * unavailable.
 */
export function reportExpiry(deps: LeaderTaskDeps): void {
  const root = readActiveRoot(deps.reader());
  if (root === undefined) return;
  setExpiryGauges(root, deps);
  const nowMs = deps.clock.now();
  const warn = (what: string, life: CertificateLife, action: string): void => {
    if (!expiresSoon(life, nowMs)) return;
    deps.logger.warn(`${what} certificate ${life.notAfterMs < nowMs ? 'has expired' : 'will expire soon'}`, {
      time_to_expiry_seconds: secondsLeft(life, nowMs),
      expiration: rfc3339(life.notAfterMs),
      suggested_action: action,
    });
  };
  const [rootLife, signingLife] = [rootLifeOf(root), signingLifeOf(root)];
  const latest = latestLifeOf(root);
  if (isFromFuture(latest, nowMs)) {
    deps.logger.warn('a certificate of the CA is not valid yet', {
      valid_after: rfc3339(latest.notBeforeMs),
      suggested_action: 'check the clocks of this server and of the CA provider, and then rotate the root certificate',
    });
  }
  warn('root', rootLife, 'manually rotate the root certificate');
  if (signingLife.notAfterMs < rootLife.notAfterMs) warn('intermediate', signingLife, 'check why the CA provider has not renewed it');
}

export function setExpiryGauges(root: CaRootFields, { clock, metrics }: LeaderTaskDeps): void {
  metrics.setGauge(ROOT_EXPIRY_GAUGE, secondsLeft(rootLifeOf(root), clock.now()));
  metrics.setGauge(SIGNING_EXPIRY_GAUGE, secondsLeft(signingLifeOf(root), clock.now()));
}

/** Clears the gauges when leadership is lost, because this server no longer updates them. */
export function clearExpiry({ metrics }: LeaderTaskDeps): void {
  metrics.setGauge(ROOT_EXPIRY_GAUGE, Number.NaN);
  metrics.setGauge(SIGNING_EXPIRY_GAUGE, Number.NaN);
}

export function signingLifeOf(root: CaRootFields): CertificateLife {
  const pem = signingIntermediateOf(root);
  return pem === undefined ? rootLifeOf(root) : parseCertificate(pem);
}
