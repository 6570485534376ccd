import { BlockingRequests } from './blocking-requests.ts';
import { ConnectionCap } from './connection-cap.ts';
import type { ApiDeps } from './deps.ts';
import { DirectConnections } from './direct/connections.ts';
import { Dispatcher } from './dispatch.ts';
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
  const cap = new ConnectionCap(() => deps.config().http.maxConnectionsPerClient);
  const maxHeaderBytes = maxHeaderBytesOf(deps.config());
  const direct: DirectConnections[] = [];
  const listeners = await openListeners(
    () => deps.config(),
    (request, response) => dispatcher.handle(request, response),
    (server) => {
      const serve = dispatcher.serveApi.bind(dispatcher);
      direct.push(new DirectConnections(server, { maxHeaderBytes, serve, clock: deps.clock }));
      cap.watch(server);
    },
    { files: deps.tls, identity: deps.httpsIdentity },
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
      const cut = deps.clock.setTimer(drainMs, () => {
        for (const { server } of listeners) server.closeAllConnections();
        for (const connections of direct) connections.closeAll();
      });
      await Promise.all(closed);
      cut.cancel();
    },
  };
}
