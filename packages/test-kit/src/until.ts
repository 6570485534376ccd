import type { Socket } from 'node:net';

/** The pause grows with the time that the condition takes, so that asking processes does not use up the cores which they need. */
const PAUSE = { minMs: 10, maxMs: 1000, perConditionMs: 5 } as const;
/** Ends a test that would hang. Slow and busy machines stay below it. */
const TIMEOUT_MS = 60_000;

export interface UntilOptions {
  /** How long to poll, in ms. Default: 60 s. */
  readonly timeoutMs?: number;
  /** Treats an error of the condition as "not yet", for example while a server is starting. */
  readonly retryErrors?: boolean;
}

type Reached<T> = Exclude<T, undefined | false>;

/**
 * Polls a condition until it returns something other than undefined and false, and returns that value.
 *
 * @param what Names the condition in the error message
 * @throws Error after the timeout, and errors of the condition unless `retryErrors` is set
 */
export async function until<T>(
  condition: () => T | Promise<T>,
  what: string | (() => string) = 'the condition',
  { timeoutMs = TIMEOUT_MS, retryErrors = false }: UntilOptions = {},
): Promise<Reached<T>> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const startMs = performance.now();
    let failure: unknown;
    try {
      const value = await condition();
      if (isReached(value)) return value;
    } catch (error) {
      if (!retryErrors) throw error;
      failure = error;
    }
    if (performance.now() > deadlineMs) {
      throw new Error(`not reached within ${timeoutMs} ms: ${typeof what === 'string' ? what : what()}`, { cause: failure });
    }
    const pauseMs = Math.min(Math.max(PAUSE.minMs, PAUSE.perConditionMs * (performance.now() - startMs)), PAUSE.maxMs);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/** Resolves when a socket is closed, even by a reset, on which `once` of `node:events` would throw. */
export async function closed(socket: Socket): Promise<void> {
  socket.on('error', () => undefined);
  if (!socket.closed) await new Promise<void>((resolve) => socket.once('close', () => resolve()));
}

function isReached<T>(value: T): value is Reached<T> {
  return value !== undefined && value !== false;
}
