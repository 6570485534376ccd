import { DnsListener, type DnsServerDeps } from './listener.ts';

export type { DnsServerDeps } from './listener.ts';

/** Serves DNS over UDP and TCP on the same address and port, in one thread and with any handler. */
export class DnsServer {
  readonly #listener: DnsListener;

  constructor(listen: { readonly host: string; readonly port: number }, deps: DnsServerDeps) {
    this.#listener = new DnsListener({ ...listen, isShared: false }, deps);
  }

  /** The port. With port 0 the kernel chooses one for TCP, and UDP uses the same. */
  get port(): number {
    return this.#listener.port;
  }

  /** Opens both sockets. @throws the error of listen(2) or bind(2) */
  start(): Promise<void> {
    return this.#listener.start();
  }

  stop(): Promise<void> {
    return this.#listener.stop();
  }
}
