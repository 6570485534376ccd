import type { MessagePort } from 'node:worker_threads';
import type { Clock, Random } from '@lictor/base';
import { CounterTable } from '@lictor/traffic/internal';
import { createShedder } from '../sockets/shed.ts';
import type { Order } from './messages.ts';
import { Replica } from './replica.ts';
import { ReportQueue } from './report-queue.ts';

/** The program of a proxy's worker thread. It runs a replica of each proxy of the process, as the main thread orders. */
export function serveReplicas(port: MessagePort, { clock, random }: { readonly clock: Clock; readonly random: Random }): void {
  const reports = new ReportQueue(port);
  const replicas = new Map<number, Replica>();
  const shed = createShedder();
  let table: CounterTable;
  port.on('message', (order: Order) => {
    if (order.kind === 'start') table = new CounterTable(order.memory);
    else if (order.kind === 'next') reports.sendNext();
    else if (order.kind === 'open') {
      const counters = table.within(String(order.proxy));
      replicas.set(order.proxy, new Replica(order.proxy, order.settings, { clock, random, counters, reports, shed }));
    } else {
      replicas.get(order.proxy)?.obey(order);
      if (order.kind === 'close') replicas.delete(order.proxy);
    }
  });
}
