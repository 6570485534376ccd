import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { descriptorOf } from './node-internals/handles.ts';

const MIN_RESERVE = 24;
const MAX_RESERVE = 512;
/** The limit can be changed while the process runs. */
const REREAD_MS = 1000;

let limit = Infinity;
let readAtMs = -Infinity;

/**
 * Whether an accepted socket has one of the last descriptors, which the process keeps for its files and for its connections to other servers.
 * The system always gives out the lowest free number, so a listener that closes such sockets never holds one of the reserve, whatever other
 * listeners and threads do.
 * @param reserves how many times the reserve must stay free, so that some callers can be refused before others
 */
export function takesReservedDescriptor(socket: Socket, reserves = 1): boolean {
  const limit = descriptorLimit();
  return descriptorOf(socket) >= limit - reserves * Math.min(MAX_RESERVE, Math.max(MIN_RESERVE, limit / 16));
}

/** Returns Infinity on other systems than Linux. */
function descriptorLimit(): number {
  if (performance.now() - readAtMs < REREAD_MS) return limit;
  readAtMs = performance.now();
  try {
    limit = Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  } catch {
    // The last value stays when no descriptor is left to read the file.
  }
  return limit;
}
