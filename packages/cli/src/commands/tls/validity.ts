import { CommandFailure } from '../../framework/command.ts';

const DAY_MS = 24 * 3_600_000;
/** About a thousand years: times in certificates end with the year 9999. */
const MAX_DAYS = 365_000;

/** The validity from now on for a number of days. @throws CommandFailure */
export function validityOf(days: number, nowMs: number): { readonly notBeforeMs: number; readonly notAfterMs: number } {
  if (days < 1 || days > MAX_DAYS) throw new CommandFailure(`-days must be between 1 and ${MAX_DAYS}`);
  return { notBeforeMs: nowMs, notAfterMs: nowMs + days * DAY_MS };
}
