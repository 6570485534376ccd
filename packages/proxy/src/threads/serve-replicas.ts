import type { MessagePort } from 'node:worker_threads';
import type { Clock, Random } from '@lictor/base';
import { CounterTable } from '@lictor/traffic/internal';
import { createShedder } from '../sockets/shed.ts';
import type { WorkerCommand } from './messages.ts';
import { Replica } from './replica.ts';
import { ReportQueue } from './report-queue.ts';

/** The program of a proxy's worker thread. It runs a replica of each proxy of the process, as the main thread orders. */
export function serveReplicas(port: MessagePort, { clock, random }: { readonly clock: Clock; readonly random: Random }): void {
  const reports = new ReportQueue(port);
  const replicas = new Map<number, Replica>();
  const shed = createShedder();
  let table: CounterTable;
  port.on('message', (command: WorkerCommand) => {
    if (command.kind === 'start') table = new CounterTable(command.memory);
    else if (command.kind === 'next') reports.sendNext();
    else if (command.kind === 'open') {
      const counters = table.within(String(command.proxy));
      replicas.set(command.proxy, new Replica(command.proxy, command.settings, { clock, random, counters, reports, shed }));
    } else {
      replicas.get(command.proxy)?.handle(command);
      if (command.kind === 'close') replicas.delete(command.proxy);
    }
  });
}
