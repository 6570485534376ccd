import type { Server } from 'node:net';
import { doneWithin } from '@lictor/base';
import type { AgentLink } from '../agent-link.ts';
import { MeshError } from '../mesh-error.ts';
import { Acceptor, type ServerProtocol } from './acceptor.ts';
import { type Authorize, createAuthorize } from './authorize.ts';
import { guardHttp1 } from './http1.ts';
import { guardHttp2 } from './http2.ts';
import { keepRegistered, type RegistrationOptions } from './registration.ts';
import { trackSharing } from './shared-port.ts';

export interface MeshServerOptions {
  /**
   * Whether the server is registered at the agent as a Connect-native instance while it listens. An object sets fields of the registration,
   * and with false you register the instance yourself. Default: true.
   */
  readonly register?: boolean | RegistrationOptions;
}

/** The servers of one service in this program. */
export class Servers {
  readonly authorize: Authorize;
  readonly #link: AgentLink;
  /** The servers that listen, or that are closing and still have connections. */
  readonly #open = new Set<Server>();
  readonly #registrations = new Set<Promise<void>>();

  constructor(link: AgentLink) {
    this.#link = link;
    this.authorize = createAuthorize(link.rules);
  }

  /** Puts mutual TLS and the intentions in front of a plain server. The calls of a gRPC server are checked by its interceptor. */
  add(server: Server, protocol: ServerProtocol, { register = true }: MeshServerOptions): void {
    const acceptor = new Acceptor(server, protocol, this.#link);
    if (protocol === 'http') guardHttp1(server, this.authorize);
    if (protocol === 'http2') guardHttp2(server, this.authorize);
    const isShared = trackSharing(server);
    let listening: AbortController | undefined;
    server.prependListener('listening', () => {
      const bound = server.address();
      if (bound === null || typeof bound === 'string')
        return fail(server, new MeshError('unsupported', 'a server of the mesh needs a TCP port'));
      if (this.#link.isClosed) return fail(server, new MeshError('closed', 'the program has left the mesh'));
      this.#open.add(server);
      if (register === false) return;
      listening = new AbortController();
      const binding = { ...bound, isShared: isShared() };
      const registration = keepRegistered(this.#link, binding, register === true ? {} : register, listening.signal);
      this.#registrations.add(registration);
      void registration.then(() => this.#registrations.delete(registration));
    });
    server.on('close', () => server.listening || this.#open.delete(server));
    // Deregistration begins with the call of `close`, because the event of that name waits for the last connection to end.
    const close = server.close.bind(server);
    server.close = (callback) => {
      listening?.abort();
      acceptor.abortHandshakes();
      return close(callback);
    };
  }

  /** Closes and deregisters all servers, and waits up to `drainMs` for their connections to end. */
  async close(drainMs: number): Promise<void> {
    const closed = [...this.#open].map((server) => new Promise((resolve) => server.close(resolve)));
    if (drainMs > 0) await doneWithin(this.#link.clock, drainMs, Promise.all(closed));
    await Promise.all(this.#registrations);
  }
}

function fail(server: Server, error: MeshError): void {
  server.close().emit('error', error);
}
