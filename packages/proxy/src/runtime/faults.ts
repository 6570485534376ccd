import { AsyncLocalStorage } from 'node:async_hooks';
import { bindToAsyncContext } from '@lictor/base/system';
import type { ListeningSockets } from '../sockets/listening-sockets.ts';

// These functions trace an uncaught error to the proxy whose code threw it, so that it ends one proxy and not the process.

/** Node passes the store on to every timer, promise and socket that the work creates. */
const owners = new AsyncLocalStorage<(error: unknown) => void>();

/** Runs the work. `onFault` gets what it throws, now or in any later callback, provided that the process calls `containFault`. */
export function runContained(onFault: (error: unknown) => void, work: () => void): void {
  try {
    owners.run(onFault, work);
  } catch (error) {
    onFault(error);
  }
}

/** Returns the `onFault` of the work that is running, or undefined when it is not contained. */
export function currentOwner(): ((error: unknown) => void) | undefined {
  return owners.getStore();
}

/**
 * Gives an uncaught error to its owner. Call it directly in the listener of `uncaughtException`, where the thrower's store is still set.
 * @returns false when the error has no owner
 */
export function containFault(error: unknown): boolean {
  const onFault = owners.getStore();
  onFault?.(error);
  return onFault !== undefined;
}

/** Makes listening sockets, and the connections that they accept, belong to the owner that has opened them. */
export function containedSockets(sockets: ListeningSockets): ListeningSockets {
  return {
    ...sockets,
    listen: async (server, address, logger) => {
      // Node creates an accepted socket, and one that a predecessor has sent, outside of any store.
      server.off('connection', bindToAsyncContext).prependListener('connection', bindToAsyncContext);
      await sockets.listen(server, address, logger);
      bindToAsyncContext(server);
    },
  };
}
