import type { Server } from 'node:net';
import type { Logger } from '@lictor/protocol';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Resolves when the server accepts connections. Later errors are logged. @throws the error of listen(2) */
export function listen(server: Server, { host, port }: ListenAddress, logger: Logger): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host, port, backlog: 1024 }, () => {
      server.off('error', reject);
      server.on('error', (error) => logger.error('listener error', { error: error.message }));
      resolve();
    });
  });
}

/** Returns the port that a server is bound to, or the configured one before it listens. */
export function boundPort(server: Server, configured: number): number {
  const address = server.address();
  return address !== null && typeof address === 'object' ? address.port : configured;
}
