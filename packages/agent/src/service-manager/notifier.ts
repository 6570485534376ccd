import { type Logger, messageOf } from '@lictor/base';
import { createNotifySocket, type NotifySocket } from './socket.ts';

/** Tells the service manager that started this process how it is doing, as sd_notify(3) describes. */
export interface ServiceNotifier {
  /** Reports that the agent answers requests and has joined its cluster. */
  ready(): void;
  /** Reports a reload that has begun, and its end once the promise settles. */
  reloading(ended: Promise<void>): void;
  stopping(): void;
}

export interface ServiceNotifierDeps {
  readonly logger: Logger;
  /** Reads CLOCK_MONOTONIC in microseconds. systemd uses the value to match `RELOADING=1` with its own request for a reload. */
  readonly monotonicMicros: () => bigint;
}

/** Creates the notifier for the socket that NOTIFY_SOCKET names. Returns undefined when `socketName` is empty. */
export function createServiceNotifier(socketName: string, logger: Logger): ServiceNotifier | undefined {
  const socket = createNotifySocket(socketName, (note) => logger.warn(note));
  return notifyThrough(socket, { logger, monotonicMicros: () => process.hrtime.bigint() / 1000n });
}

/** Returns undefined without a socket, because no service manager asked for notifications. */
export function notifyThrough(
  socket: NotifySocket | undefined,
  { logger, monotonicMicros }: ServiceNotifierDeps,
): ServiceNotifier | undefined {
  if (socket === undefined) return undefined;
  let state: 'starting' | 'running' | 'stopping' = 'starting';
  const send = (message: string): void => {
    socket.send(message).catch((error: unknown) => {
      const reason = messageOf(error);
      logger.warn('the service manager could not be told the state of the agent', { message: message.split('\n', 1)[0], error: reason });
    });
  };
  return {
    ready: () => {
      if (state !== 'starting') return;
      state = 'running';
      send('READY=1');
    },
    reloading: (ended) => {
      // A reload during the start is not reported, because the READY=1 at its end would declare the agent ready too early.
      if (state !== 'running') return;
      send(`RELOADING=1\nMONOTONIC_USEC=${monotonicMicros()}`);
      const finish = (): void => {
        if (state === 'running') send('READY=1');
      };
      ended.then(finish, finish);
    },
    stopping: () => {
      if (state === 'stopping') return;
      state = 'stopping';
      send('STOPPING=1');
    },
  };
}
