import '@lictor/protocol/internal/check-node';
import { Dispatcher } from 'undici';
import type { Mesh } from './mesh.ts';

/** Returns `mesh.dispatcher` as an instance of undici's class, with its type and methods such as `request` and `compose`. */
export function createDispatcher(mesh: Mesh): Dispatcher {
  // The connections belong to the mesh, and end with it.
  const close = (...args: unknown[]): Promise<void> => {
    const callback = args.at(-1);
    if (typeof callback === 'function') queueMicrotask(callback as () => void);
    return Promise.resolve();
  };
  return Object.assign(new Dispatcher(), mesh.dispatcher, { close, destroy: close });
}
