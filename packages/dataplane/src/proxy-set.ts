import { status } from '@grpc/grpc-js';
import { type Backoff, backoffMs, sleep, type Timer } from '@lictor/base';
import type { ProxyServiceRequest, SelectedProxy } from '@lictor/protocol/internal';
import type { DataplaneDeps } from './deps.ts';
import { Retries } from './retries.ts';
import { statusOf } from './server-client.ts';
import type { ServerLink } from './server-link.ts';
import { nodeOf, proxyIdOf } from './settings.ts';

/** How long a proxy outlives its registration while others remain. The registrations of a pod go and return one after the other. */
const LINGER_MS = 10_000;
/** Each login writes to the servers' log, so a token that goes on lacking a service is replaced ever more rarely. */
const LOGIN_BACKOFF: Backoff = { firstMs: 250, maxMs: 60_000 };

/**
 * Follows the proxies and gateways that the settings select in the catalog.
 *
 * 1. The set never becomes empty again. A pod whose registrations vanish, as when its node is thought lost, goes on serving.
 * 2. A proxy that is no longer registered leaves the set at once when another has its port, and after `LINGER_MS` when others remain.
 * 3. While the token of a login lacks the service of a registered proxy, the dataplane logs in again.
 */
export class ProxySet {
  readonly #deps: DataplaneDeps;
  readonly #link: Pick<ServerLink, 'next' | 'logInAgain'>;
  readonly #request: ProxyServiceRequest<'WatchProxies'>;
  readonly #stopped = new AbortController();
  readonly #waiting = new Set<() => void>();
  #current: readonly SelectedProxy[] = [];
  #unpermitted: readonly string[] = [];
  #linger: Timer | undefined;
  #nextList = Promise.withResolvers<void>();
  #isRenewing = false;

  /** @throws Error when the file with the proxy's ID cannot be read */
  constructor(deps: DataplaneDeps, link: Pick<ServerLink, 'next' | 'logInAgain'>) {
    const { settings } = deps;
    this.#deps = deps;
    this.#link = link;
    this.#request = { Node: nodeOf(settings), ProxyID: proxyIdOf(settings), Meta: settings.proxyMeta };
  }

  /** Returns the set, ordered by port, as soon as it has a proxy and is not `known`. @throws the signal's reason */
  async next(known: readonly SelectedProxy[] | undefined, signal: AbortSignal): Promise<readonly SelectedProxy[]> {
    while (!signal.aborted && (this.#current === known || this.#current.length === 0)) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const wake = (): void => resolve();
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
      await promise;
      signal.removeEventListener('abort', wake);
      this.#waiting.delete(wake);
    }
    signal.throwIfAborted();
    return this.#current;
  }

  /** Runs until `stop`, and never rejects. */
  async run(): Promise<void> {
    const { signal } = this.#stopped;
    let retries = new Retries(this.#deps);
    for (let server = await this.#link.next(signal); server !== undefined; server = await this.#link.next(signal)) {
      try {
        for await (const { Proxies } of server.follow('WatchProxies', this.#request, signal)) {
          this.#update(Proxies);
          retries = new Retries(this.#deps);
        }
      } catch (error) {
        // A server of an earlier release lacks the method.
        if (statusOf(error) === status.UNIMPLEMENTED) server.abandon(error);
        if (!server.isAbandoned && !signal.aborted) retries.warn('the proxies cannot be listed', error);
      }
      this.#linger?.cancel();
      if (!server.isAbandoned) await retries.pause(signal);
    }
  }

  stop(): void {
    this.#stopped.abort();
    this.#nextList.resolve();
    this.#linger?.cancel();
  }

  #update(registered: readonly SelectedProxy[]): void {
    const { clock, logger } = this.#deps;
    const lingering = this.#current.filter(({ ID, Port }) => !registered.some((other) => other.ID === ID || other.Port === Port));
    this.#linger?.cancel();
    if (registered.length === 0) {
      const { Node: node, ProxyID: id, Meta: meta } = this.#request;
      logger.info("waiting for the proxy's registration", { node, ...(id === '' ? meta : { id }) });
    } else {
      this.#publish([...registered, ...lingering]);
      if (lingering.length > 0) this.#linger = clock.setTimer(LINGER_MS, () => this.#publish(registered));
    }
    this.#unpermitted = registered.filter(({ IsPermitted }) => !IsPermitted).map(({ ID }) => ID);
    this.#nextList.resolve();
    this.#nextList = Promise.withResolvers();
    if (!this.#isRenewing) void this.#renewToken();
  }

  #publish(proxies: readonly SelectedProxy[]): void {
    this.#current = proxies.toSorted((a, b) => a.Port - b.Port);
    for (const wake of this.#waiting) wake();
  }

  async #renewToken(): Promise<void> {
    const { settings, clock, random, logger } = this.#deps;
    const { signal } = this.#stopped;
    this.#isRenewing = true;
    for (let logins = 1; this.#unpermitted.length > 0 && !signal.aborted; logins++) {
      logger.warn('waiting for a token with service:write', { proxies: this.#unpermitted.join(' ') });
      if (settings.credentialType !== 'login') break;
      const { promise: listed } = this.#nextList;
      // Only the next list shows what the new token may do.
      if (await this.#link.logInAgain()) await listed;
      await sleep(clock, backoffMs(LOGIN_BACKOFF, logins, random), signal).catch(() => undefined);
    }
    this.#isRenewing = false;
  }
}
