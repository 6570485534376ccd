import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type Clock, joinHostPort, type Logger, messageOf, parseHostPort, type Timer } from '@lictor/base';
import { PROFILE_NAMES, ProfileError, takeProfile } from '@lictor/base/system';

const PREFIX = '/debug/pprof/';
const RETRY_MS = 1000;
const REQUEST_TIMEOUT_MS = 5000;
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
  const limits = { requestTimeout: REQUEST_TIMEOUT_MS, headersTimeout: REQUEST_TIMEOUT_MS };
  const server = createServer(limits, (request, response) => void respond(request, response, clock));
  server.maxConnections = MAX_CONNECTIONS;
  let retry: Timer | undefined;
  server.on('listening', () => logger.info('Starting listener', { listener: 'pprof', bind_addr: joinHostPort(target.host, target.port) }));
  server.on('error', (error: NodeJS.ErrnoException) => {
    if (retry === undefined) logger.error('pprof endpoint failed', { error: error.message });
    if (error.code === 'EADDRINUSE') retry = clock.setTimer(RETRY_MS, () => server.listen(target));
  });
  server.listen(target);
  return () => {
    retry?.cancel();
    server.close();
    server.closeAllConnections();
  };
}

async function respond({ method, url = '' }: IncomingMessage, response: ServerResponse, clock: Clock): Promise<void> {
  const [path, query] = url.split('?', 2);
  const fail = (status: number, text: string): void => void response.writeHead(status, { 'content-type': 'text/plain' }).end(`${text}\n`);
  const name = PROFILE_NAMES.find((each) => path === PREFIX + each);
  if (method !== 'GET' || name === undefined) return fail(404, `this endpoint serves GET ${PREFIX} with ${PROFILE_NAMES.join(', ')}`);
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  try {
    const { fileName, json } = await takeProfile(name, new URLSearchParams(query).get('seconds') ?? '', clock, closed.signal);
    response
      .writeHead(200, { 'content-type': 'application/octet-stream', 'content-disposition': `attachment; filename="${fileName}"` })
      .end(json);
  } catch (error) {
    fail(error instanceof ProfileError && error.code === 'invalid-seconds' ? 400 : 500, messageOf(error));
  }
}
