import type { Socket } from 'node:net';
import { messageOf, RateLimitedLog } from '@lictor/base';
import type { ReadOriginalDestination } from '@lictor/base/system';
import { DEFAULT_OUTBOUND_PORT } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { ServiceContext } from '../runtime/service-context.ts';
import { allClosed } from '../sockets/listening-sockets.ts';
import type { Shed } from '../sockets/shed.ts';
import { Dispatcher } from './dispatcher.ts';
import { OutboundListener } from './outbound-listener.ts';

/** The firewall redirects a connection to the loopback address of its own family. */
const HOSTS = ['127.0.0.1', '::1'];

/**
 * The outbound side of a sidecar whose registration has the mode `transparent`. A failure here does not stop the proxy, because
 * proxy-defaults may give this mode to sidecars that share a machine and use only their listed upstreams.
 */
export class TransparentMode {
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  readonly #sockets = new Set<Socket>();
  #listeners: readonly OutboundListener[] = [];
  /** Undefined until the mode has been transparent. */
  #dispatcher: Dispatcher | undefined;
  /** Undefined while the mode is direct. */
  #port: number | undefined;
  #unsupported = '';

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#log = new RateLimitedLog(context.deps.logger.named('upstream'), context.deps.clock);
  }

  /** Why the application's connections cannot be accepted, or empty. */
  get error(): string {
    return this.#unsupported || (this.#listeners.find(({ error }) => error !== '')?.error ?? '');
  }

  /** The open connections that the stream registry does not count. */
  get connections(): number {
    return this.#dispatcher?.unregistered ?? 0;
  }

  /** @returns whether there are new listeners, which `open` opens */
  update(snapshot: ProxySnapshot): boolean {
    const proxy = snapshot.Sidecar && snapshot.Registration?.Proxy;
    const port = proxy?.Mode === 'transparent' ? proxy.TransparentProxy.OutboundListenerPort || DEFAULT_OUTBOUND_PORT : undefined;
    if (port !== undefined) this.#dispatcher ??= new Dispatcher(this.#context, this.#log);
    this.#dispatcher?.update(snapshot);
    if (port === this.#port || this.#context.isDraining) return false;
    this.#port = port;
    this.#unsupported = '';
    for (const listener of this.#listeners) listener.stopAccepting();
    this.#listeners = port === undefined ? [] : this.#createListeners(port);
    return this.#listeners.length > 0;
  }

  /** Opens the listeners that are not open yet. Never rejects. */
  async open(): Promise<void> {
    await Promise.all(this.#listeners.map((listener) => listener.open()));
  }

  stopAccepting(): void {
    for (const listener of this.#listeners) listener.stopAccepting();
    this.#listeners = [];
    this.#dispatcher?.drain();
  }

  get isIdle(): boolean {
    return this.#sockets.size === 0;
  }

  /** Resolves when the connections that are open now have closed. */
  whenIdle(): Promise<void> {
    return allClosed(this.#sockets);
  }

  /** The other thread asks the firewall again, which still knows the connection's original destination. */
  *sheddable(): Generator<Shed> {
    const moveIdle = (socket: Socket): boolean => {
      const address = this.#listeners[0]?.address;
      return address !== undefined && this.#context.sockets.moveIdle?.(address, socket) === true;
    };
    for (const http of this.#dispatcher?.http ?? []) yield* http.sheddable(moveIdle);
  }

  close(): void {
    this.stopAccepting();
    for (const socket of this.#sockets) socket.destroy();
  }

  #createListeners(port: number): readonly OutboundListener[] {
    const { sockets, deps, loadOriginalDestination } = this.#context;
    try {
      const read = loadOriginalDestination();
      // Only the main thread can ask the servers which service has an address.
      const needsMainThread = (socket: Socket): boolean =>
        this.#context.snapshot?.Denied?.RefusesInstances === true && this.#dispatcher?.waitsForLookup(read(socket)) === true;
      const shared = { needsMainThread, sockets, logger: deps.logger, log: this.#log, connections: this.#sockets };
      return HOSTS.map((host) => new OutboundListener(host, port, { ...shared, serve: (socket) => this.#serve(socket, read) }));
    } catch (error) {
      this.#unsupported = messageOf(error);
      deps.logger.error('transparent mode is not available', { error: this.#unsupported });
      return [];
    }
  }

  #serve(socket: Socket, read: ReadOriginalDestination): void {
    const dialled = read(socket);
    // A connection that was made to the listener itself would be passed through to that listener again, without end.
    const isRedirected = dialled !== undefined && (dialled.host !== socket.localAddress || dialled.port !== socket.localPort);
    if (isRedirected) return this.#dispatcher?.serve(socket, dialled);
    socket.destroy();
    this.#log.error('connection refused', { error: 'the outbound listener accepts only connections that the firewall has redirected' });
  }
}
