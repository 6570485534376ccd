import type { Clock } from '@lictor/base';
import { type CallOptions, LictorError, type RpcMethod, type WaitLimits, waitTimeMs } from '@lictor/protocol/internal';

/** Servers extend the wait of a blocking query by up to this fraction, as in Consul. */
const JITTER_FRACTION = 16;
/** Methods without a timeout, because an archive may be large. Consul sends them outside of its RPC, also without a limit. */
const UNLIMITED: ReadonlySet<RpcMethod> = new Set<RpcMethod>(['Snapshot.Save', 'Snapshot.Restore', 'Snapshot.Download', 'Snapshot.Upload']);

/** The timeout of a call, ms; 0 means none. The time that a call blocks is added. */
export function answerTimeoutMs(method: RpcMethod, { query }: CallOptions, limits: WaitLimits, clientTimeoutMs: number): number {
  if (clientTimeoutMs <= 0 || UNLIMITED.has(method)) return 0;
  const { minIndex = 0, appliedIndex = 0, maxWaitMs } = query ?? {};
  if (minIndex === 0 && appliedIndex === 0) return clientTimeoutMs;
  const waitMs = waitTimeMs(maxWaitMs, limits);
  return waitMs + waitMs / JITTER_FRACTION + clientTimeoutMs;
}

/**
 * Cancels `call` at the timeout.
 * @throws LictorError `deadline-exceeded` with Consul's text; it is unknown whether the server has carried out the call
 */
export async function callWithin<T>(
  clock: Clock,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  call: (signal: AbortSignal | undefined) => Promise<T>,
): Promise<T> {
  if (timeoutMs <= 0) return call(signal);
  const ended = new AbortController();
  let isLate = false;
  const onAbort = (): void => ended.abort(signal?.reason);
  const timer = clock.setTimer(timeoutMs, () => {
    isLate = true;
    ended.abort();
  });
  if (signal?.aborted === true) onAbort();
  else signal?.addEventListener('abort', onAbort, { once: true });
  try {
    return await call(ended.signal);
  } catch (thrown) {
    if (!isLate) throw thrown;
    throw new LictorError('deadline-exceeded', 'rpc error making call: i/o deadline reached', { cause: thrown });
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', onAbort);
  }
}
