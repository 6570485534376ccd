import { once } from 'node:events';
import { chmodSync, chownSync, readFileSync, rmSync, statSync } from 'node:fs';
import type { AddressInfo, Server, Socket } from 'node:net';
import { joinHostPort, type Logger, messageOf } from '@lictor/base';
import { acceptInBatches, startListening, takesReservedDescriptor } from '@lictor/base/system';
import type { ListenAddress } from '@lictor/config/internal';
import { LictorError } from '@lictor/protocol/internal';

/** chown(2) leaves an ID of -1 as it is. */
const UNCHANGED = -1;

/** @returns the address, with the real port in place of 0. @throws LictorError `unavailable` when it cannot be bound */
export async function listenOn(server: Server, address: ListenAddress, logger: Logger): Promise<ListenAddress> {
  if ('socketPath' in address) removeStaleSocket(address.socketPath);
  server.on('connection', (socket: Socket) => takesReservedDescriptor(socket) && socket.destroy());
  acceptInBatches(server);
  startListening(server, 'socketPath' in address ? { path: address.socketPath } : address);
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => Promise.reject(listenError(error, address)));
  server.on('error', () => undefined);
  if ('host' in address) return { host: address.host, port: (server.address() as AddressInfo).port };
  try {
    setSocketOwner(address.socketPath, address.user, address.group);
  } catch (error) {
    // The socket stays with the agent's own user and group, and serves them.
    logger.error('unix_sockets.user and .group cannot be applied', { socket: address.socketPath, error: messageOf(error) });
  }
  if (address.mode !== undefined) chmodSync(address.socketPath, address.mode);
  return { socketPath: address.socketPath };
}

/** Removes the socket of a killed agent, which would make every later start fail. Other kinds of files are kept. */
function removeStaleSocket(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isSocket()) rmSync(path);
}

function listenError(error: NodeJS.ErrnoException, address: ListenAddress): LictorError {
  const where = 'socketPath' in address ? `unix ${address.socketPath}` : `tcp ${joinHostPort(address.host, address.port)}`;
  const why = error.code === 'EADDRINUSE' ? 'bind: address already in use' : error.message;
  return new LictorError('unavailable', `listen ${where}: ${why}`, { cause: error });
}

/** Gives a socket to a user and a group, each a number or a name. @throws Error for an unknown name, or when this process may not */
function setSocketOwner(path: string, user: string | undefined, group: string | undefined): void {
  if (user !== undefined || group !== undefined) chownSync(path, idOf(user, '/etc/passwd'), idOf(group, '/etc/group'));
}

/** Node cannot look names up. Both files have the name in their first column and the ID in the third. */
function idOf(name: string | undefined, file: string): number {
  if (name === undefined) return UNCHANGED;
  if (/^\d+$/.test(name)) return Number(name);
  const row = readFileSync(file, 'utf8')
    .split('\n')
    .find((line) => line.startsWith(`${name}:`));
  if (row === undefined) throw new Error(`${file} has no ${JSON.stringify(name)}`);
  return Number(row.split(':')[2]);
}
