import type { Server } from 'node:net';
import { lazyValue } from '../../memoised.ts';
import { loadAccept } from '../libc.ts';
import { listenerHandleOf } from './handles.ts';

/** The type of a handle that is a connection, for TCP and for Unix sockets. */
const CONNECTION = 0;
/** So many connections are set up in a few milliseconds. */
const BATCH = 32;
/** Binding the C library takes 10 ms, so it waits until this many connections have followed each other within `gapMs`. */
const BURST = { connections: 8, gapMs: 100 } as const;

const accept = lazyValue(loadAccept);

/**
 * Node accepts one connection in each turn of the event loop. On a busy server that is about a thousand a second, so a caller that connects
 * just after thousands of others would wait for seconds. On Linux this accepts more of them in the same turn.
 */
export function acceptInBatches(server: Server): void {
  let [inBurst, lastMs] = [0, -Infinity];
  let isAccepting = false;
  const acceptMore = (): void => {
    for (let count = 1; count < BATCH; count++) {
      const listener = listenerHandleOf(server);
      const descriptor = listener && accept()(listener.fd);
      if (listener === undefined || descriptor === undefined) break;
      const connection = new listener.constructor(CONNECTION);
      listener.onconnection(connection.open(descriptor), connection);
    }
    isAccepting = false;
  };
  server.on('connection', () => {
    const nowMs = performance.now();
    [inBurst, lastMs] = [nowMs - lastMs < BURST.gapMs ? inBurst + 1 : 1, nowMs];
    if (isAccepting || inBurst < BURST.connections) return;
    isAccepting = true;
    // The other listeners get this connection first.
    process.nextTick(acceptMore);
  });
}
