/** `overdue`: the agent should have renewed the leaf already. `expired`: no connection is accepted or opened with it. */
export type LeafHealth = 'valid' | 'overdue' | 'expired';

/** Agents renew a leaf between 60 % and 90 % of its lifetime, so one that is older than this share was not renewed in time. */
const OVERDUE_SHARE = 0.95;

/** Compares wall-clock times, so that the result is right after the machine was suspended. */
export function leafHealth(leaf: { readonly notBeforeMs: number; readonly notAfterMs: number }, nowMs: number): LeafHealth {
  if (nowMs >= leaf.notAfterMs) return 'expired';
  return nowMs >= leaf.notBeforeMs + (leaf.notAfterMs - leaf.notBeforeMs) * OVERDUE_SHARE ? 'overdue' : 'valid';
}

/** Returns the credentials when a new connection may use them, or else the reason why it may not. */
export function usableCredentials<T extends { readonly notAfterMs: number }>(credentials: T | undefined, nowMs: number): T | string {
  if (credentials === undefined) return 'no certificate yet';
  return nowMs < credentials.notAfterMs ? credentials : `own certificate expired ${new Date(credentials.notAfterMs).toISOString()}`;
}
