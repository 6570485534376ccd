import { once } from 'node:events';
import { chmod, lstat, unlink } from 'node:fs/promises';
import { connect, type Server } from 'node:net';
import type { Logger } from '@lictor/base';
import { type ListenTarget, startListening } from '@lictor/base/system';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  /** The path of a Unix socket, which replaces host and port. One that begins with `@` is in Linux's abstract namespace. Default: none. */
  readonly socketPath?: string | undefined;
  /** The permission bits of that socket's file. Default: what the process's umask leaves. */
  readonly socketMode?: number | undefined;
}

/** Resolves when the server accepts connections. Later errors are logged. @throws the error of listen(2) */
export async function listen(server: Server, { host, port, socketPath = '', socketMode }: ListenAddress, logger: Logger): Promise<void> {
  if (socketPath === '') return bind(server, { host, port }, logger);
  if (socketPath.startsWith('@')) return bind(server, { path: `\0${socketPath.slice(1)}` }, logger);
  if (await isAbandonedSocket(socketPath)) await unlink(socketPath);
  await bind(server, { path: socketPath }, logger);
  if (socketMode !== undefined) await chmod(socketPath, socketMode);
}

/**
 * Whether the path is a socket on which nothing listens, as a killed process leaves it. Any other file, and a socket in use, must not be
 * removed.
 */
export async function isAbandonedSocket(path: string): Promise<boolean> {
  const file = await lstat(path).catch(() => undefined);
  if (file?.isSocket() !== true) return false;
  const probe = connect(path);
  return new Promise<boolean>((resolve) => {
    probe.on('connect', () => resolve(false)).on('error', (error) => resolve('code' in error && error.code === 'ECONNREFUSED'));
  }).finally(() => probe.destroy());
}

/** Makes the server accept connections on a socket that another process has bound and sent. */
export function listenOnHandle(server: Server, handle: object, logger: Logger): Promise<void> {
  return bind(server, { handle }, logger);
}

async function bind(server: Server, target: ListenTarget, logger: Logger): Promise<void> {
  await once(startListening(server, target), 'listening');
  server.on('error', (error) => logger.error('listener error', { error: error.message }));
}

/** Returns the port that a server is bound to, or the configured one before it listens. */
export function boundPort(server: Server, configured: number): number {
  const address = server.address();
  return address !== null && typeof address === 'object' ? address.port : configured;
}
