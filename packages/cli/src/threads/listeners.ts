import type { MessagePort } from 'node:worker_threads';

/** The program of an agent's worker threads. */
export function run(port: MessagePort): void {
  port.on('message', (message) => port.postMessage(message));
}
