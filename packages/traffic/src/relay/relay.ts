import { type ByteEnd, type EndHandler, REFUSAL, type Refusal, StreamFailure } from './end.ts';

/** Counts the bytes of one relay. The metrics read it while the relay runs. */
export interface RelayCounters {
  /** Bytes from the first end to the second. */
  forward: number;
  backward: number;
}

export interface Relay {
  readonly counters: RelayCounters;
  /** Aborts both ends. Idempotent. */
  abort(refusal: Refusal): void;
}

/** Called when both ends have closed. There is no error when both directions had finished. */
export type RelayDone = (error?: Error) => void;

/**
 * Relays bytes between two paused ends until both have closed. Each direction half-closes on its own. A full writer pauses its reader, so
 * memory is bounded by the buffers of two sockets.
 */
export function relay(first: ByteEnd, second: ByteEnd, onDone: RelayDone): Relay {
  const counters: RelayCounters = { forward: 0, backward: 0 };
  let open = 2;
  let failure: Error | undefined;

  const closed = (other: ByteEnd, error: Error | undefined): void => {
    if (error !== undefined && failure === undefined) {
      failure = error;
      if (open === 2) other.abort(error instanceof StreamFailure ? error.refusal : { code: REFUSAL.reset, reason: error.message });
    }
    if (--open === 0) onDone(failure);
  };
  const abort = (refusal: Refusal): void => {
    failure ??= new Error(refusal.reason);
    first.abort(refusal);
    second.abort(refusal);
  };
  const handler = (to: ByteEnd, onData: (chunk: Buffer) => void): EndHandler => ({
    onData,
    onFinish: () => to.finish(),
    onDrain: () => to.resume(),
    onClosed: (error) => closed(to, error),
  });

  first.attach(
    handler(second, (chunk) => {
      counters.forward += chunk.length;
      if (!second.write(chunk)) first.pause();
    }),
  );
  second.attach(
    handler(first, (chunk) => {
      counters.backward += chunk.length;
      if (!first.write(chunk)) second.pause();
    }),
  );
  first.resume();
  second.resume();
  return { counters, abort };
}
