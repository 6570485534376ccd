import { Agent, type ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { callbackify } from 'node:util';
import { messageOf } from '@lictor/base';
import { LictorError, type UpstreamName } from '@lictor/protocol/internal';
import type { AgentLink } from '../agent-link.ts';
import { MeshError } from '../mesh-error.ts';
import { parseMeshHost } from '../upstream-name.ts';

export interface ConnectOptions {
  /** The application protocols to offer in the TLS handshake, such as `h2`. Default: none. */
  readonly alpn?: readonly string[];
  /** Keeps the socket writable after the other side has ended its half, as in `net.connect`. Default: false. */
  readonly allowHalfOpen?: boolean;
  /** Cancels the wait for the connection. Default: none. */
  readonly signal?: AbortSignal;
}

/** Opens a TLS connection to an instance of an upstream. @throws MeshError, or the signal's reason */
export async function connectTo(link: AgentLink, name: UpstreamName, options: ConnectOptions): Promise<TLSSocket> {
  const upstream = await link.resolve(name, options.signal);
  try {
    const socket = await upstream.connect(options);
    socket.allowHalfOpen = options.allowHalfOpen ?? false;
    return socket;
  } catch (cause) {
    options.signal?.throwIfAborted();
    const kind = LictorError.from(cause).code === 'permission-denied' ? 'denied' : 'unavailable';
    throw new MeshError(kind, `cannot connect to ${name.Name}: ${messageOf(cause)}`, { cause });
  }
}

/** Opens the connections of `node:http` and `node:https` through the mesh. */
export class MeshAgent extends Agent {
  readonly #link: AgentLink;

  constructor(link: AgentLink) {
    // These are the settings of Node's global agent.
    super({ keepAlive: true, timeout: 5000 });
    // Node refuses a URL whose scheme is not its agent's. Without a scheme, this agent serves both `node:http` and `node:https`.
    Object.assign(this, { protocol: undefined });
    this.#link = link;
  }

  override createConnection({ host }: ClientRequestArgs, callback?: (error: Error | null, socket: Duplex) => void): undefined {
    const connect = callbackify(async () => connectTo(this.#link, parseMeshHost(host ?? ''), { alpn: ['http/1.1'] }));
    connect((error, socket) => callback?.(error, socket));
  }
}
