import { LictorError, rejected, type WriteMethod } from '@lictor/protocol/internal';
import type { WriteContext, WriteEndpoint } from '../../types.ts';

/** Records how long `run` takes, in ms, whether it succeeds or fails. */
export async function measure<Value>(context: WriteContext, name: string, run: () => Promise<Value>): Promise<Value> {
  const startMs = context.clock.monotonic();
  try {
    return await run();
  } finally {
    context.metrics.addSample(name, context.clock.monotonic() - startMs);
  }
}

/** Measures every call of an endpoint. */
export function timed<M extends WriteMethod>(name: string, endpoint: WriteEndpoint<M>): WriteEndpoint<M> {
  return (request, context) => measure(context, name, () => endpoint(request, context));
}

/** Prefixes rejections by the state with their context, as Consul does: `raft apply failed: invalid session "x"`. */
export function applyFailure(context: string): (thrown: unknown) => never {
  return (thrown) => {
    if (thrown instanceof LictorError && thrown.code === 'rejected') {
      throw rejected(`${context}: ${thrown.message}`, { cause: thrown });
    }
    throw thrown;
  };
}
