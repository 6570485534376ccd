import type { MessagePort } from 'node:worker_threads';
import { systemClock, systemRandom } from '@lictor/base/system';
import { serveReplicas } from '@lictor/proxy/internal';
import { containProxyFaults } from './contain-faults.ts';

/** The program of the built-in proxy's worker threads. */
export function run(port: MessagePort): void {
  containProxyFaults({ inheritsProcess: true });
  serveReplicas(port, { clock: systemClock, random: systemRandom });
}
