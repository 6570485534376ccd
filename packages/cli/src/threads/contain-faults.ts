import { containFault } from '@lictor/proxy/internal';
import type { Io } from '../framework/io.ts';
import { handleUncaught } from '../framework/uncaught.ts';

/** Lets an uncaught error in one proxy's code end only that proxy. A command that runs inside another program leaves these errors to it. */
export function containProxyFaults(io: Pick<Io, 'inheritsProcess'>): void {
  if (io.inheritsProcess) handleUncaught(containFault);
}
