import { type Clock, retryAfterMs, sleep } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { MAX_OUTBOUND_REQUESTS } from './outbound.ts';
import type { Outbound } from './verifier.ts';

/** The number of retries that Kubernetes' own client, client-go, makes. */
export const MAX_RETRIES = 10;
/** No retry begins later than this after the first attempt. */
export const RETRY_PERIOD_MS = 30_000;

/**
 * Repeats a request for as long as the answer has status 429 or 5xx and a `Retry-After` header. The last answer is returned at once when
 * the pause that it asks for would exceed a limit. The signal of the request ends a pause.
 */
export function obeyRetryAfter(outbound: Pick<Outbound, 'send'>, clock: Clock): Pick<Outbound, 'send'> {
  // Pauses have their own limit, because logins are unauthenticated and the limit of running requests does not count paused ones.
  let pausing = 0;
  const pause = async (delayMs: number, signal: AbortSignal | undefined): Promise<void> => {
    if (pausing >= MAX_OUTBOUND_REQUESTS) throw new LictorError('rate-limited', 'too many logins are in progress; try again later');
    pausing++;
    await sleep(clock, delayMs, signal).finally(() => pausing--);
  };
  return {
    send: async (request) => {
      const endMs = clock.monotonic() + RETRY_PERIOD_MS;
      for (let retries = 0; ; retries++) {
        const response = await outbound.send(request);
        const delayMs = retryAfterMs(response.status, response.headers['retry-after'], clock.now());
        if (delayMs === undefined || retries >= MAX_RETRIES || clock.monotonic() + delayMs > endMs) return response;
        await pause(delayMs, request.signal);
      }
    },
  };
}
