import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { messageOf } from '@lictor/base';
import type { UpstreamName } from '@lictor/protocol/internal';
import { relay, SocketEnd } from '@lictor/traffic/internal';
import type { AgentLink } from '../agent-link.ts';
import { connectTo } from './connect.ts';

/** A port of 127.0.0.1 that leads to a service. Every process on the machine can connect to it, and then calls in this program's name. */
export interface LocalPort extends AsyncDisposable {
  readonly host: string;
  readonly port: number;
  /** Closes the port and its connections. `mesh.close()` does so too. */
  close(): Promise<void>;
}

const HOST = '127.0.0.1';
const MAX_CONNECTIONS = 1024;

/** Opens a local port, and relays each of its connections to an upstream. @throws MeshError, or the error of `listen` */
export async function openLocalPort(link: AgentLink, name: UpstreamName, port: number): Promise<LocalPort> {
  await link.resolve(name);
  const accepted = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    accepted.add(socket.once('close', () => accepted.delete(socket)));
    void serve(link, name, socket);
  });
  server.maxConnections = MAX_CONNECTIONS;
  // Without `exclusive`, the workers of node:cluster would share one port and get each other's connections.
  await once(server.listen({ host: HOST, port, exclusive: true }), 'listening');
  server.on('error', (error) => link.warn('failed to accept a local connection', error.message));
  const bound = server.address() as AddressInfo;
  const closed = new Promise<void>((resolve) => server.once('close', resolve));
  const close = (): Promise<void> => {
    unwatch();
    if (server.listening) server.close();
    for (const socket of accepted) socket.destroy();
    return closed;
  };
  const closeWithMesh = (): void => void (link.isClosed && close());
  const unwatch = link.watch(closeWithMesh);
  closeWithMesh();
  return { host: HOST, port: bound.port, close, [Symbol.asyncDispose]: close };
}

async function serve(link: AgentLink, name: UpstreamName, local: Socket): Promise<void> {
  const left = new AbortController();
  local.on('error', () => undefined).once('close', () => left.abort());
  try {
    const remote = await connectTo(link, name, { allowHalfOpen: true, signal: left.signal });
    relay(new SocketEnd(local), new SocketEnd(remote), () => undefined);
  } catch (error) {
    // The client sees only that its connection is closed, so the reason goes to the log.
    if (!left.signal.aborted) link.warn('closed a local connection', messageOf(error));
    local.destroy();
  }
}
