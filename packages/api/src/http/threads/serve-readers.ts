import type { MessagePort, Transferable } from 'node:worker_threads';
import type { Clock } from '@lictor/base';
import { attachSocket } from '@lictor/base/system';
import { Copies } from '../../threads/copies.ts';
import { LastLines } from '../direct/last-lines.ts';
import type { FromHttpThread, HttpCopy, HttpSetup, ToHttpThread } from './messages.ts';
import { ReaderConnection, type ReaderOptions } from './reader-connection.ts';

/** Runs in a worker thread, and serves the connections that `LentReaders` sends over the port. */
export function serveReaders({ keepAliveMs }: HttpSetup, port: MessagePort, clock: Clock): void {
  const copies = new Copies<HttpCopy>(port, clock);
  const lastLines = new LastLines(clock, keepAliveMs);
  const options: ReaderOptions = { copies, keepAliveMs, lastLines: () => lastLines.of(false) };
  const connections = new Set<ReaderConnection>();
  const send = (message: FromHttpThread, transfer: Transferable[] = []): void => port.postMessage(message, transfer);

  port.on('message', (message: ToHttpThread) => {
    if (message.kind === 'recall') for (const connection of connections) connection.recall();
    if (message.kind !== 'connection') return;
    const { id } = message;
    const connection = new ReaderConnection(attachSocket(message.connection), options, (departure) => {
      connections.delete(connection);
      // A thread that drains is ended when its last connection has gone.
      if (connections.size === 0) copies.sendTally();
      if (departure === undefined) send({ kind: 'closed', id });
      else send({ kind: 'returned', id, ...departure }, [departure.connection]);
    });
    connections.add(connection);
  });
  port.once('close', () => {
    for (const connection of connections) connection.destroy();
  });
  send({ kind: 'ready' });
}
