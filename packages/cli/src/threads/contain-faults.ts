import { containFault } from '@lictor/proxy/internal';
import type { Io } from '../framework/io.ts';

/**
 * Lets an uncaught error in one proxy's code end only that proxy. Any other uncaught error ends the process as usual. A command that runs
 * inside another program leaves these errors to that program.
 */
export function containProxyFaults(io: Pick<Io, 'inheritsProcess'>): void {
  const onError = (error: unknown): void => {
    if (containFault(error)) return;
    process.off('uncaughtException', onError);
    // Node exits with another code when the listener itself throws.
    process.nextTick(() => {
      throw error;
    });
  };
  if (io.inheritsProcess) process.on('uncaughtException', onError);
}
