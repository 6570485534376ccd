import type { Secret } from '@lictor/protocol/internal';
import { type ClientConfig, LictorClient, resolveClientConfig } from './client.ts';
import { HttpClient, type HttpClientConfig } from './http.ts';
import type { Transport } from './transport.ts';

/** One pool of connections to an agent, for many clients that differ only in their tokens. */
export class SharedConnections {
  #config: HttpClientConfig;
  readonly #transports: Transport[];

  /** @throws ConfigurationError */
  constructor(config: ClientConfig) {
    this.#config = resolveClientConfig(config);
    this.#transports = [this.#config.transport];
  }

  /**
   * Returns a client that calls `tokenOf` for each request, so that a replaced token takes effect without a new client. When that returns
   * undefined, the configured token is sent. When it throws, the request fails. Closing the client has no effect.
   */
  client(tokenOf: () => Secret | undefined = () => undefined): LictorClient {
    const { token, tokenSource: _, ...common } = this.#config;
    const transport: Transport = { send: (request) => this.#config.transport.send(request), close: () => Promise.resolve() };
    const config = Object.defineProperty({ ...common, transport }, 'token', { get: () => tokenOf() ?? token });
    return new LictorClient(new HttpClient(config), transport);
  }

  /** Makes later requests with the present contents of the TLS files. Requests in progress continue. @throws ConfigurationError */
  renew(config: ClientConfig): void {
    this.#config = resolveClientConfig(config);
    this.#transports.push(this.#config.transport);
  }

  async close(): Promise<void> {
    await Promise.all(this.#transports.map((transport) => transport.close()));
  }
}
