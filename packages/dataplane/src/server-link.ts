import { isIP } from 'node:net';
import { status } from '@grpc/grpc-js';
import { type Backoff, longestBackoffMs, messageOf } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import type { DataplaneDeps } from './deps.ts';
import { Retries } from './retries.ts';
import { isDropped, ServerClient, statusOf } from './server-client.ts';
import { findServer } from './server-search.ts';
import { valueOrFile } from './settings.ts';

/** A connection that has served for this long ends an outage, so the next search begins at once. */
const USEFUL_MS = 1000;
/**
 * How long a ping may stay unanswered. The time grows while connections are dropped soon after each other, because the cause is then a
 * slow network or an overloaded machine, and not a server without power.
 */
const PING_TIMEOUT: Backoff = { firstMs: 1000, maxMs: 10_000 };
/** When all servers have their share, one has failed and gossip has not noticed yet. Many dataplanes then ask, and each attempt is a handshake. */
const ALL_FULL_PAUSE_MS = 1000;
const LOGOUT_SEARCH_MS = 3000;

/** Keeps the dataplane connected to one server, with a token. After a failure it prefers each other server to the same one. */
export class ServerLink {
  readonly #deps: DataplaneDeps;
  readonly #stopped = new AbortController();
  readonly #waiting = new Set<(client: ServerClient) => void>();
  readonly #avoided = new Set<string>();
  /** The addresses of the servers, as a server has last announced them. */
  #announced: readonly string[] = [];
  #client: ServerClient | undefined;
  #latest: ServerClient | undefined;
  #loginToken: Secret | undefined;
  #dropsInARow = 0;

  constructor(deps: DataplaneDeps) {
    this.#deps = deps;
  }

  /** The connection to the current server; undefined while the dataplane is connecting. */
  get current(): ServerClient | undefined {
    return this.#latest?.isAbandoned === false ? this.#latest : undefined;
  }

  /** The current connection, or else the previous one. A server that was abandoned may still answer stale reads, such as DNS queries. */
  get latest(): ServerClient | undefined {
    return this.#latest;
  }

  /** Returns the current connection, and waits while there is none. Returns undefined when the signal aborts first. */
  async next(signal: AbortSignal): Promise<ServerClient | undefined> {
    if (signal.aborted) return undefined;
    if (this.current !== undefined) return this.current;
    const { promise, resolve } = Promise.withResolvers<ServerClient | undefined>();
    const giveUp = (): void => resolve(undefined);
    signal.addEventListener('abort', giveUp);
    this.#waiting.add(resolve);
    return promise.finally(() => {
      signal.removeEventListener('abort', giveUp);
      this.#waiting.delete(resolve);
    });
  }

  /** Runs until `stop`, and never rejects. */
  async run(): Promise<void> {
    const { clock, metrics } = this.#deps;
    const { signal } = this.#stopped;
    let retries = new Retries(this.#deps);
    const onError = (error: unknown): void => {
      retries.warn('no connection to a server', error);
      metrics.incrCounter('connection_errors', 1, { error: status[statusOf(error)] });
    };
    while (!signal.aborted) {
      let servedMs = 0;
      const error = await this.#timed('connect_duration', this.#connect(retries, onError)).then(
        async (client) => {
          const connectedMs = clock.monotonic();
          return client.abandoned.finally(() => (servedMs = clock.monotonic() - connectedMs));
        },
        (thrown: unknown) => thrown,
      );
      if (this.#client !== this.#latest) this.#client?.close();
      if (signal.aborted) return;
      if (servedMs >= USEFUL_MS) retries = new Retries(this.#deps);
      if (error === undefined) continue;
      onError(error);
      const areAllFull = statusOf(error) === status.RESOURCE_EXHAUSTED && this.#isLastChoice();
      this.#learnFrom(error, servedMs);
      if (servedMs < USEFUL_MS) await retries.pause(signal, areAllFull ? ALL_FULL_PAUSE_MS : undefined);
    }
  }

  /**
   * Replaces the token of the login with a new one, which has what the binding rules give now. All streams begin again.
   * @returns whether it has succeeded
   */
  async logInAgain(): Promise<boolean> {
    const [client, former] = [this.current, this.#loginToken];
    if (client === undefined || former === undefined) return false;
    try {
      client.token = this.#loginToken = await this.#logIn(client);
    } catch (error) {
      this.#deps.logger.warn('the new login has failed', { error: messageOf(error) });
      return false;
    }
    client.abandon();
    await this.#logOut(former);
    return true;
  }

  /** Logs out, and closes the connection. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#client?.close();
    this.#latest?.close();
    if (this.#loginToken !== undefined) await this.#logOut(this.#loginToken);
  }

  async #connect(retries: Retries, onError: (error: unknown) => void): Promise<ServerClient> {
    const { settings, logger } = this.#deps;
    this.#client = undefined;
    const client = (this.#client = await this.#find(retries, this.#stopped.signal, onError));
    this.#stopped.signal.throwIfAborted();
    if (settings.credentialType === 'login') this.#loginToken ??= await this.#awaitLogin(client);
    client.token = this.#loginToken ?? settings.staticToken;
    // The answer shows that the server knows the token.
    await client.call('hashicorp.consul.dataplane.GetSupportedDataplaneFeatures', {});
    if (!settings.serverWatchDisabled) this.#watchServers(client).catch((error: unknown) => client.abandon(error));
    logger.info('connected to a server', { address: client.host });
    this.#latest?.close();
    this.#latest = client;
    for (const resolve of this.#waiting) resolve(client);
    return client;
  }

  #find(retries: Retries, signal: AbortSignal, onError: (error: unknown) => void): Promise<ServerClient> {
    const { settings, clock } = this.#deps;
    const pingTimeoutMs = longestBackoffMs(PING_TIMEOUT, this.#dropsInARow - 1);
    const connect = (host: string): ServerClient => new ServerClient(host, settings, clock, pingTimeoutMs);
    return findServer({ known: this.#announced, avoided: this.#avoided, retries, signal, connect, onError }, this.#deps);
  }

  /** Draws the conclusions from the end of the last connection. */
  #learnFrom(error: unknown, servedMs: number): void {
    const client = this.#client;
    if (client === undefined) return;
    if (statusOf(error) === status.UNAUTHENTICATED) this.#loginToken = undefined;
    if (servedMs > PING_TIMEOUT.maxMs) this.#dropsInARow = 0;
    if (isDropped(error)) this.#dropsInARow++;
    if (this.#isLastChoice() || servedMs > PING_TIMEOUT.maxMs) this.#avoided.clear();
    this.#avoided.add(client.host);
  }

  /** Whether the dataplane has lately left all servers other than the present one. */
  #isLastChoice(): boolean {
    return this.#announced.every((host) => host === this.#client?.host || this.#avoided.has(host));
  }

  /** Repeats a refused login on the same connection, because a controller may write the binding rule only after the pod has started. */
  async #awaitLogin(client: ServerClient): Promise<Secret> {
    const retries = new Retries(this.#deps);
    for (;;) {
      try {
        return await this.#logIn(client);
      } catch (error) {
        if (client.isAbandoned || statusOf(error) === status.DEADLINE_EXCEEDED) throw error;
        retries.warn('waiting for the auth method and a binding rule to accept the login', error);
      }
      await retries.pause(this.#stopped.signal);
      this.#stopped.signal.throwIfAborted();
    }
  }

  async #logIn(client: ServerClient): Promise<Secret> {
    const { settings, logger } = this.#deps;
    const login = client.call('hashicorp.consul.acl.Login', {
      auth_method: settings.loginAuthMethod,
      bearer_token: valueOrFile(settings.loginBearerToken.reveal(), settings.loginBearerTokenPath),
      meta: settings.loginMeta,
      datacenter: settings.loginDatacenter,
      namespace: settings.loginNamespace,
      partition: settings.loginPartition,
    });
    const { token } = await this.#timed('login_duration', login);
    logger.info('logged in', { accessor_id: token?.accessor_id });
    return new Secret(token?.secret_id ?? '');
  }

  /** The logout has a connection of its own. It makes the token's other calls fail, which would abandon a shared one before the answer. */
  async #logOut(token: Secret): Promise<void> {
    const { settings, clock, logger } = this.#deps;
    const late = new AbortController();
    const timer = clock.setTimer(LOGOUT_SEARCH_MS, () => late.abort(new Error('no server answers')));
    let own: ServerClient | undefined;
    try {
      own = await this.#find(new Retries(this.#deps), late.signal, () => undefined);
      await own.call('hashicorp.consul.acl.Logout', { token: token.reveal(), datacenter: settings.loginDatacenter });
    } catch (error) {
      logger.warn('the logout has failed, so the token stays valid', { error: messageOf(error) });
    }
    timer.cancel();
    own?.close();
  }

  /** Follows the list of servers. @throws Error when this server leaves the list or the stream ends */
  async #watchServers(client: ServerClient): Promise<never> {
    let wasListed = false;
    for await (const { servers = [] } of client.watch('hashicorp.consul.serverdiscovery.WatchServers', {})) {
      this.#announced = servers.map(({ address = '' }) => address).filter((address) => isIP(address) !== 0);
      const isListed = this.#announced.includes(client.host);
      if (wasListed && !isListed) break;
      wasListed = isListed;
    }
    throw new Error('the server is leaving');
  }

  async #timed<T>(metric: string, work: Promise<T>): Promise<T> {
    const { clock, metrics } = this.#deps;
    const startedMs = clock.monotonic();
    const result = await work;
    metrics.addSample(metric, clock.monotonic() - startedMs);
    return result;
  }
}
