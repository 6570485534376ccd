import type { Socket } from 'node:net';
import type { RateLimitedLog } from '@lictor/base';
import type { OriginalDestination } from '@lictor/base/system';
import { DEFAULT_CONNECT_TIMEOUT_MS } from '@lictor/mesh/internal';
import type { ClusterName, HttpHandler } from '@lictor/traffic/internal';
import { relayConnection } from '../gateway/relay-connection.ts';
import { Application, applicationAt } from '../inbound/application.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { upstreamStatsOf } from '../runtime/upstream-contexts.ts';

/** Envoy's name for all hosts outside the mesh. */
const NAME = 'original-destination';
const CLUSTER: ClusterName = { cluster: NAME, service: '', subset: '', datacenter: '' };

/** Passes the application's traffic for hosts outside the mesh on to the addresses that it has dialled. */
export class Passthrough {
  readonly stats: ListenerStats;
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;

  constructor(context: ServiceContext, log: RateLimitedLog) {
    this.#context = context;
    this.#log = log;
    this.stats = upstreamStatsOf(context, { destinationType: 'passthrough', service: NAME });
  }

  relay(socket: Socket, dialled: OriginalDestination): void {
    const { address: to, dial } = applicationAt(dialled, DEFAULT_CONNECT_TIMEOUT_MS, this.#context.deps.clock);
    const counted = this.#context.telemetry.streams.accept(`upstream.${NAME}`);
    counted.attempt(CLUSTER);
    relayConnection(socket, { to, transport: 'plaintext', counted, dial, upstreamStats: this.stats }, this.#context, this.#log);
  }

  /** Returns the handler for the requests of one connection, which keep their version of HTTP. Its own connections end with the socket. */
  handlerFor(socket: Socket, dialled: OriginalDestination): HttpHandler {
    const { deps, telemetry } = this.#context;
    const target = applicationAt(dialled, DEFAULT_CONNECT_TIMEOUT_MS, deps.clock);
    const host = new Application({ clock: deps.clock, stats: this.stats, application: () => target });
    socket.once('close', () => host.close('the application has disconnected'));
    const forward: HttpHandler = (request, response) => {
      host.update(request.version === 'HTTP/2' ? 'http2' : 'http');
      return host.handle(request, response);
    };
    return telemetry.layer('upstream', NAME)(forward);
  }
}
