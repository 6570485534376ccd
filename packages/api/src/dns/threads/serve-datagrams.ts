import type { MessagePort } from 'node:worker_threads';
import { type Clock, messageOf, type Random } from '@lictor/base';
import { type DatagramPeer, openReplySocket } from '@lictor/base/system';
import { WorkerCache } from '../../threads/worker-cache.ts';
import { MAX_PENDING } from '../listener.ts';
import { encodeCached, keyOf } from '../record-cache.ts';
import type { DnsCopy, DnsSetup, FromDnsThread, CacheMiss, ToDnsThread } from './messages.ts';

/** Runs in a worker thread. It binds a further socket to the agent's DNS address, and answers the questions whose records are cached. */
export async function serveDatagrams(setup: DnsSetup, port: MessagePort, clock: Clock, random: Random): Promise<void> {
  const send = (message: FromDnsThread): void => port.postMessage(message);
  const onError = (error: unknown): undefined => {
    send({ kind: 'failed', reason: messageOf(error) });
  };
  const missed: CacheMiss[] = [];
  let pending = 0;
  let isOpen = true;

  const onMessage = (message: Buffer, peer: DatagramPeer): void => {
    if (pending >= MAX_PENDING) return;
    pending++;
    const lookup = cache.lookUp(keyOf(message));
    cache.afterRound((tookMs) => {
      pending--;
      const copy = lookup.confirmed;
      if (copy === undefined || !isOpen) return passOn(message, peer);
      socket?.send(encodeCached(copy, message, copy.options, random), peer);
      cache.count(copy.metric, tookMs);
    });
  };

  const passOn = (message: Buffer, peer: DatagramPeer): void => {
    if (missed.length === 0) queueMicrotask(sendMissed);
    missed.push({ message: message.toString('latin1'), ...peer });
  };

  const sendMissed = (): void => send({ kind: 'missed', datagrams: missed.splice(0) });

  const close = (): void => {
    if (isOpen) void socket?.close();
    isOpen = false;
  };

  const socket = await openReplySocket({ ...setup, isShared: true }, { onMessage, onError }).catch(onError);
  // The port delivers messages from its first listener on, so all listeners are added in one turn.
  const cache = new WorkerCache<DnsCopy>(port, clock);
  port.once('close', close).on('message', (message: ToDnsThread) => {
    if (message.kind !== 'close') return;
    close();
    cache.afterRound(() => {
      sendMissed();
      cache.sendReport();
      send({ kind: 'closed' });
    });
  });
}
