import type { Clock } from '@lictor/base';
import {
  type ApplicationAddress,
  createHttp1Pool,
  createHttp2Pool,
  type Dial,
  dialApplication,
  formatAddress,
  type HttpHandler,
  type HttpPool,
} from '@lictor/traffic/internal';
import { ApplicationExchange } from './application-exchange.ts';
import type { ApplicationTarget, InboundContext } from './context.ts';

type ApplicationContext = Pick<InboundContext, 'clock' | 'stats' | 'application'>;

/** The HTTP connections to the local application. */
export class Application {
  readonly #context: ApplicationContext;
  readonly #http1: HttpPool;
  readonly #http2: HttpPool;
  #pool: HttpPool;
  #destination = '';

  constructor(context: ApplicationContext) {
    const { clock } = context;
    const dial: Dial = (done) =>
      void context.application().dial((error, socket) => {
        if (socket === undefined) context.stats.failed();
        done(socket ?? { kind: 'connect', reason: error?.message ?? 'dial failed' });
      });
    this.#context = context;
    this.#http1 = createHttp1Pool(dial, { clock });
    this.#http2 = createHttp2Pool(dial, { clock, scheme: 'http', repeatsRefused: true });
    this.#pool = this.#http1;
  }

  /** Forwards a request to the application. When that fails, the caller gets a local error response. */
  readonly handle: HttpHandler = (request, response) => {
    const { address, authority, handle } = this.#context.application();
    request.notes.upstreamAddress = address;
    // The host is rewritten in a copy, because intentions are checked again while a request runs and must see the host that the caller
    // sent.
    const sent = authority === undefined ? request : { ...request, authority };
    return handle?.(sent, response) ?? new ApplicationExchange(sent, response, this.#pool.handle).send();
  };

  /** Applies a change of the protocol or of the application's address. Requests in progress finish on their old connections. */
  update(protocol: string): void {
    const pool = protocol === 'http' ? this.#http1 : this.#http2;
    const { address } = this.#context.application();
    if (pool !== this.#pool || address !== this.#destination) this.#pool.retire();
    this.#pool = pool;
    this.#destination = address;
  }

  /** Closes each pooled connection when its requests have ended. */
  retire(): void {
    this.#pool.retire();
  }

  close(reason: string): void {
    this.#http1.close(reason);
    this.#http2.close(reason);
  }
}

export function applicationAt(place: ApplicationAddress, timeoutMs: number, clock: Clock): ApplicationTarget {
  return { address: formatAddress(place), dial: (done) => dialApplication(place, timeoutMs, clock, done) };
}
