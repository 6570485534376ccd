import type { Logger } from '@lictor/base';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';
import type { LocalState, Refusal } from '../local/state.ts';

/** These errors say nothing about the call itself, so all other calls would fail too. */
const OUTAGES: ReadonlySet<ErrorCode> = new Set([
  'no-leader',
  'no-path-to-datacenter',
  'outcome-unknown',
  'unavailable',
  'deadline-exceeded',
  'cancelled',
]);

/**
 * Makes a call whose refusal must not affect other calls.
 * @returns undefined when the call succeeds
 * @throws LictorError when the servers cannot be reached
 */
export async function attempt(call: () => Promise<unknown>, previous: Refusal | undefined): Promise<Refusal | undefined> {
  try {
    await call();
    return undefined;
  } catch (thrown) {
    const error = LictorError.from(thrown);
    if (OUTAGES.has(error.code)) throw error;
    return { error, count: (previous?.count ?? 0) + 1 };
  }
}

/** Lists the refused writes. The checks of a refused service are left out, because they usually fail as a consequence. */
export function* refusedWrites({ nodeRefusal, services, checks }: LocalState): Generator<Refusal & { readonly item: string }> {
  if (nodeRefusal !== undefined) yield { ...nodeRefusal, item: 'the node' };
  for (const [id, { refusal }] of services) if (refusal !== undefined) yield { ...refusal, item: `service ${JSON.stringify(id)}` };
  for (const [id, { refusal, check }] of checks) {
    if (refusal === undefined || services.get(check.ServiceID)?.refusal !== undefined) continue;
    yield { ...refusal, item: `check ${JSON.stringify(id)}` };
  }
}

/** Makes the retries of all refused calls begin again with the shortest pause. */
export function resetRetries({ readRefusal, nodeRefusal, services, checks }: LocalState): void {
  const ofRows = [...services.values(), ...checks.values()].map(({ refusal }) => refusal);
  for (const refusal of [readRefusal, nodeRefusal, ...ofRows]) if (refusal !== undefined) refusal.count = 0;
}

/** Every new cluster is at first without a leader and without its tokens, so these two causes are only warnings. */
export function logSyncFailure(logger: Logger, error: LictorError): void {
  logger[error.code === 'no-leader' || isDenied(error) ? 'warn' : 'error']('failed to sync remote state', { error: error.message });
}

export function isDenied(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied';
}
