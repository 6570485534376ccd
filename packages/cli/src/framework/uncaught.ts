import { isObject, isShortage, messageOf } from '@lictor/base';
import type { Output } from './io.ts';

/** Returns whether it has dealt with an error that nothing has caught. */
type Handler = (error: unknown) => boolean;

const REPORT_INTERVAL_MS = 10_000;

const handlers: Handler[] = [];

/** Offers uncaught errors to a handler, before the earlier ones. An error that none of them takes ends the process as usual. */
export function handleUncaught(handler: Handler): void {
  if (handlers.unshift(handler) === 1) process.on('uncaughtException', onUncaught);
}

function onUncaught(error: unknown): void {
  if (handlers.some((handler) => handler(error))) return;
  process.off('uncaughtException', onUncaught);
  // Node exits with another code when the listener itself throws.
  process.nextTick(() => {
    throw error;
  });
}

/**
 * Keeps the process running when a timer, socket or child process meets a shortage or a closed pipe, and has no handler for that. A restart
 * would drop every connection and meet the same shortage. All other errors still end it, among them the assertions of Raft and the FSM.
 */
export function surviveShortages(stderr: Output): void {
  let reportedAtMs = Number.NEGATIVE_INFINITY;
  handleUncaught((error) => {
    if (!isShortage(error) && !(isObject(error) && error['code'] === 'EPIPE')) return false;
    if (performance.now() - reportedAtMs < REPORT_INTERVAL_MS) return true;
    reportedAtMs = performance.now();
    const detail = error instanceof Error ? error.stack : messageOf(error);
    stderr.write(`A background task has failed by an error of the system, and the process goes on: ${detail}\n`);
    return true;
  });
}
