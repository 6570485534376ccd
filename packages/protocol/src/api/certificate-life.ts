const WARN_BEFORE_MS = 28 * 24 * 3600_000;
const WARN_FRACTION = 0.4;

/** A certificate's period of validity, in ms since the Unix epoch. */
export interface CertificateLife {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Whether to warn of the expiry: in the last 28 days or the last 40 % of the certificate's lifetime, whichever is shorter. Consul warns then, too. */
export function expiresSoon({ notBeforeMs, notAfterMs }: CertificateLife, nowMs: number): boolean {
  return notAfterMs - nowMs < Math.min(WARN_BEFORE_MS, (notAfterMs - notBeforeMs) * WARN_FRACTION);
}

/** The value of a gauge of expiry, which is negative afterwards. */
export function secondsLeft({ notAfterMs }: CertificateLife, nowMs: number): number {
  return Math.trunc((notAfterMs - nowMs) / 1000);
}
