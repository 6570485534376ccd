import cluster from 'node:cluster';
import { type AddressInfo, connect, type ListenOptions, type Server } from 'node:net';
import type { Clock } from '@lictor/base';

const PROBE_TIMEOUT_MS = 1000;
const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** Returns a function that tells whether other processes may listen on the server's port: as workers of `node:cluster`, or by `reusePort`. */
export function trackSharing(server: Server): () => boolean {
  let reusesPort = false;
  const listen = server.listen.bind(server) as (...args: unknown[]) => Server;
  server.listen = (...args: unknown[]) => {
    reusesPort = (args[0] as ListenOptions | undefined)?.reusePort === true;
    return listen(...args);
  };
  return () => cluster.isWorker || reusesPort;
}

/**
 * Whether another process still listens on a port that this one has closed. Probing the port also gives the right answer after workers have
 * crashed.
 *
 * The probe connects twice. The primary of `node:cluster` may accept the first connection before it has learnt that its last worker has
 * closed, but it has closed the port by the time that this connection ends.
 */
export async function hasListener(bound: AddressInfo, clock: Clock): Promise<boolean> {
  return (await accepts(bound, clock)) && accepts(bound, clock);
}

/** Connects and sends nothing, as a TCP check does. Resolves when the connection has ended. */
function accepts({ address, port }: AddressInfo, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    let isAccepted = false;
    const socket = connect(port, LOOPBACK_OF[address] ?? address, () => {
      isAccepted = true;
      socket.resume().end();
    });
    const timer = clock.setTimer(PROBE_TIMEOUT_MS, () => socket.destroy());
    socket.on('error', () => undefined);
    socket.once('close', () => {
      timer.cancel();
      resolve(isAccepted);
    });
  });
}
