import type { MessagePort } from 'node:worker_threads';
import { systemClock, systemRandom } from '@lictor/base/system';
import type { DnsSetup } from './dns/threads/messages.ts';
import { serveDatagrams } from './dns/threads/serve-datagrams.ts';
import type { ListenerAssignment } from './threads/listener-threads.ts';

/** The program of an agent's worker thread. It serves each listener that `ListenerThreads` names over the port. */
export function runListenerThread(threadPort: MessagePort, clock = systemClock, random = systemRandom): void {
  threadPort.on('message', ({ setup, port }: ListenerAssignment<DnsSetup>) => {
    void serveDatagrams(setup, port, clock, random);
  });
}
