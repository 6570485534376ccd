import { type Clock, joinHostPort, type Logger, messageOf, parseHostPort, type Timer } from '@lictor/base';
import {
  createPageServer,
  type PageReply,
  type PageRequest,
  PROFILE_NAMES,
  ProfileError,
  startListening,
  takeProfile,
} from '@lictor/base/system';

const PREFIX = '/debug/pprof/';
const RETRY_MS = 1000;
const MAX_CONNECTIONS = 16;

/**
 * Serves the profiles of this process without a token, on loopback unless the address names a host. The proxy runs without them when the
 * address cannot be used. A taken port is tried again, because a predecessor holds it until it has drained.
 * @returns a function that closes the port
 */
export function serveProfiles(address: string, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }): () => void {
  const parsed = parseHostPort(address);
  if (parsed === undefined) {
    logger.error('-pprof-addr is not host:port, so no profiles are served', { address });
    return () => undefined;
  }
  const target = { host: parsed.host || '127.0.0.1', port: parsed.port };
  const server = createPageServer((request) => respond(request, clock), { maxConnections: MAX_CONNECTIONS });
  let retry: Timer | undefined;
  server.on('listening', () => logger.info('Starting listener', { listener: 'pprof', bind_addr: joinHostPort(target.host, target.port) }));
  server.on('error', (error: NodeJS.ErrnoException) => {
    if (retry === undefined) logger.error('pprof endpoint failed', { error: error.message });
    if (error.code === 'EADDRINUSE') retry = clock.setTimer(RETRY_MS, () => startListening(server, target));
  });
  startListening(server, target);
  return () => {
    retry?.cancel();
    server.close();
    server.closeAllConnections();
  };
}

async function respond({ message, path, query, signal }: PageRequest, clock: Clock): Promise<PageReply> {
  const name = PROFILE_NAMES.find((each) => path === PREFIX + each);
  if (message.method !== 'GET' || name === undefined) return [404, `this endpoint serves GET ${PREFIX} with ${PROFILE_NAMES.join(', ')}\n`];
  try {
    const { fileName, json } = await takeProfile(name, query.get('seconds') ?? '', clock, signal);
    return [200, json, { 'content-type': 'application/octet-stream', 'content-disposition': `attachment; filename="${fileName}"` }];
  } catch (error) {
    return [error instanceof ProfileError && error.code === 'invalid-seconds' ? 400 : 500, `${messageOf(error)}\n`];
  }
}
