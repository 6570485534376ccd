import { finished } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { requestOutside } from '../system/index.ts';
import { messageOf } from '../unknown.ts';

export interface Collector {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
}

/** Gives the options with which a collector's certificate is verified. */
type TlsOptionsFor = (url: URL) => Promise<Pick<ConnectionOptions, 'secureContext' | 'servername' | 'rejectUnauthorized'>>;

export const EXPORT_TIMEOUT_MS = 10_000;

/** Posts the requests of one signal to a collector. It logs the first failure of a series, and the recovery. */
export class OtlpClient {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #stopped: AbortSignal;
  readonly #tlsOptionsFor: TlsOptionsFor | undefined;
  #isFailing = false;

  /** @param tlsOptionsFor without it, Node's own list of CAs applies */
  constructor(clock: Clock, logger: Logger, stopped: AbortSignal, tlsOptionsFor?: TlsOptionsFor) {
    this.#clock = clock;
    this.#logger = logger;
    this.#stopped = stopped;
    this.#tlsOptionsFor = tlsOptionsFor;
  }

  /** Resolves with whether the collector has accepted the request. Never rejects. */
  async post(collector: Collector, body: string): Promise<boolean> {
    const fields = { collector: collector.url.origin };
    try {
      const status = await this.#send(collector, body);
      if (status >= 300) throw new Error(`the collector answered with status ${status}`);
      if (this.#isFailing) this.#logger.info('export works again', fields);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) this.#logger.warn('export failed', { ...fields, error: messageOf(error) });
      this.#isFailing = true;
    }
    return !this.#isFailing;
  }

  async #send({ url, headers }: Collector, body: string): Promise<number> {
    const tls = url.protocol === 'https:' ? await this.#tlsOptionsFor?.(url) : undefined;
    return new Promise((resolve, reject) => {
      this.#stopped.throwIfAborted();
      const options = { ...tls, method: 'POST', headers: { ...headers, 'content-type': 'application/json' }, signal: this.#stopped };
      const request = requestOutside(url, options).on('response', (response) => {
        finished(response.resume(), (error) => (error ? reject(error) : resolve(response.statusCode ?? 0)));
      });
      const timer = this.#clock.setTimer(EXPORT_TIMEOUT_MS, () => request.destroy(new Error('the collector did not answer in time')));
      request.on('error', reject);
      request.on('close', () => timer.cancel());
      request.end(body);
    });
  }
}
