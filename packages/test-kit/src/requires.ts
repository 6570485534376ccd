/**
 * Decides whether a test can run. A missing prerequisite fails in CI, which must run everything. Elsewhere the test is skipped, and the
 * run lists the reason at its end.
 * @param prerequisite Completes "needs …", and says how to get it
 * @returns `isPresent`
 */
export function requires(prerequisite: string, isPresent: boolean): boolean {
  if (isPresent) return true;
  if (process.env['CI'] === 'true') throw new Error(`CI must have ${prerequisite}`);
  // oxlint-disable-next-line no-console -- Vitest passes only the console's output to the reporter.
  console.warn(`skipped: needs ${prerequisite}`);
  return false;
}
