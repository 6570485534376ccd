import { BlockingRequests } from './blocking-requests.ts';
import { ConnectionCap } from './connection-cap.ts';
import type { ApiDeps } from './deps.ts';
import { DirectConnections } from './direct/connections.ts';
import { Dispatcher } from './dispatch.ts';
import { Http2Connections, MAX_HTTP2_HEADER_BYTES } from './http2/connections.ts';
import { type BoundAddress, maxHeaderBytesOf, openListeners } from './listeners.ts';
import { createRoutes } from './routes.ts';

/** The running HTTP API. */
export interface HttpApi {
  /** The addresses on which the API listens. */
  readonly addresses: readonly BoundAddress[];
  /** The number of requests that wait now: blocking queries and streams. */
  readonly waiting: number;
  /** Stops accepting connections, ends waiting requests, gives running ones `drainMs` to finish, then closes the rest. Default: 5,000 ms. */
  close(drainMs?: number): Promise<void>;
}

const DRAIN_MS = 5_000;

/**
 * Starts the HTTP API. Nothing stays open after an error.
 * @throws LictorError `unavailable` when an address cannot be bound, `invalid-argument` for TLS files that cannot be used
 */
export async function startHttpApi(deps: ApiDeps): Promise<HttpApi> {
  const blocking = new BlockingRequests();
  const dispatcher = new Dispatcher(deps, createRoutes(), blocking);
  const maxConnectionsPerClient = (): number => deps.config().http.maxConnectionsPerClient;
  const cap = new ConnectionCap(maxConnectionsPerClient);
  const maxHeaderBytes = maxHeaderBytesOf(deps.config());
  const direct: DirectConnections[] = [];
  const http2 = new Http2Connections({ dispatcher, maxHeaderBytes, maxConnectionsPerClient, clock: deps.clock });
  // Clients choose HTTP/2 by themselves, so it is not offered where a request may need HTTP/1. A web handler expects `node:http`.
  const offersHttp2 = deps.webHandler === undefined && maxHeaderBytes <= MAX_HTTP2_HEADER_BYTES;
  const listeners = await openListeners(
    () => deps.config(),
    (request, response) => dispatcher.handle(request, response),
    (server) => {
      const serve = dispatcher.serveApi.bind(dispatcher);
      direct.push(
        new DirectConnections(server, { maxHeaderBytes, serve, clock: deps.clock, acceptHttp2: (socket) => http2.accept(socket) }),
      );
      cap.watch(server);
    },
    { files: deps.tls, identity: deps.httpsIdentity, offersHttp2 },
    deps,
  );
  return {
    addresses: listeners.map((listener) => listener.address),
    get waiting() {
      return blocking.count;
    },
    close: async (drainMs = DRAIN_MS) => {
      const closed = listeners.map(({ server }) => new Promise<void>((resolve) => server.close(() => resolve())));
      blocking.stop();
      for (const { server } of listeners) server.closeIdleConnections();
      for (const connections of direct) connections.closeIdle();
      http2.drain();
      const cut = deps.clock.setTimer(drainMs, () => {
        for (const { server } of listeners) server.closeAllConnections();
        for (const connections of direct) connections.closeAll();
        http2.closeAll();
      });
      await Promise.all(closed);
      cut.cancel();
    },
  };
}
