import { BlockList, isIP, type Socket } from 'node:net';
import type { Clock, RateLimitedLog } from '@lictor/base';
import { type ExposedPath, usesHttp2 } from '@lictor/mesh/internal';
import {
  type HeaderLimit,
  type HttpHandler,
  type HttpLayer,
  replyLocally,
  type ServedConnection,
  serveHttp,
  stack,
  stripInternalHeaders,
  timeoutLayer,
} from '@lictor/traffic/internal';
import { Application } from '../inbound/application.ts';
import type { ApplicationTarget } from '../inbound/context.ts';
import { callerOf } from '../inbound/serve.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';

export interface ExposedPortDeps {
  readonly clock: Clock;
  readonly stats: ListenerStats;
  readonly log: RateLimitedLog;
  readonly maxHeaderBytes: HeaderLimit;
}

export interface ExposedRoute {
  readonly path: ExposedPath;
  readonly application: ApplicationTarget;
  /** The agent's advertised address, which may call the path of a check. */
  readonly agentAddress: string;
  /** The outermost layer, for metrics, traces and the access log. */
  readonly observe: HttpLayer;
}

const DEFAULT_TIMEOUTS = { requestMs: undefined, idleMs: undefined };
const stripHeaders = stripInternalHeaders([]);

/**
 * Serves one path of the application without TLS or intentions. Updates also apply to new requests on connections that are already open.
 */
export class ExposedPort {
  readonly #deps: ExposedPortDeps;
  readonly #application: Application;
  #route: ExposedRoute;
  #handler: HttpHandler;

  constructor(route: ExposedRoute, deps: ExposedPortDeps) {
    this.#deps = deps;
    this.#route = route;
    this.#application = new Application({ clock: deps.clock, stats: deps.stats, application: () => this.#route.application });
    this.#handler = this.#handlerOf(route);
  }

  update(route: ExposedRoute): void {
    this.#route = route;
    this.#handler = this.#handlerOf(route);
  }

  accept(socket: Socket): ServedConnection | undefined {
    const { clock, stats, log, maxHeaderBytes } = this.#deps;
    const caller = callerOf(socket, undefined);
    if (mayCall(this.#route, caller.host)) {
      return serveHttp(socket, caller, (request, response) => this.#handler(request, response), { clock, maxHeaderBytes });
    }
    stats.refused();
    log.error('connection refused', { error: 'only the agent may call an exposed check', from: caller.host });
    socket.destroy();
    return undefined;
  }

  /** Answers further requests with 404. Requests in progress finish, and their connections to the application close afterwards. */
  close(): void {
    this.#handler = notFound;
    this.#application.retire();
  }

  #handlerOf({ path, observe }: ExposedRoute): HttpHandler {
    this.#application.update(usesHttp2(path.Protocol) ? 'http2' : 'http');
    const filter: HttpLayer = (next) => (request, response) => {
      // The caller is checked for each request, because the port may have been reassigned to an exposed check since it connected.
      if (request.target.split('?', 1)[0] !== path.Path || !mayCall(this.#route, request.caller.host)) return notFound(request, response);
      // An upgraded connection could carry requests for other paths.
      if (request.upgrade !== '') return replyLocally(request, response, { status: 403, reason: 'an exposed path allows no upgrade' });
      stripHeaders(request);
      return next(request, response);
    };
    return stack([observe, filter, timeoutLayer(DEFAULT_TIMEOUTS, this.#deps.clock)], this.#application.handle);
  }
}

export const notFound: HttpHandler = (request, response) =>
  replyLocally(request, response, { status: 404, reason: 'no route', flags: 'NR' });

/** Whether a host may call the path. A configured path is open to all, and an exposed check only to loopback and the agent's address. */
export function mayCall(
  { path, agentAddress }: { path: Pick<ExposedPath, 'ParsedFromCheck'>; agentAddress: string },
  host: string,
): boolean {
  if (!path.ParsedFromCheck) return true;
  const callers = new BlockList();
  callers.addSubnet('127.0.0.0', 8);
  for (const address of ['::1', agentAddress]) if (isIP(address) !== 0) callers.addAddress(address, familyOf(address));
  return callers.check(host, familyOf(host));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}
