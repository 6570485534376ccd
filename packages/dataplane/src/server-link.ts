import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { status } from '@grpc/grpc-js';
import { type Backoff, backoffMs, messageOf, shuffled } from '@lictor/base';
import { outputOf } from '@lictor/base/system';
import { type Clock, type Logger, type Metrics, type Random, Secret, sleep } from '@lictor/protocol';
import { ServerClient, statusOf } from './server-client.ts';
import { type DataplaneSettings, valueOrFile } from './settings.ts';

export interface DataplaneDeps {
  readonly settings: DataplaneSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const RECONNECT_BACKOFF: Backoff = { firstMs: 100, maxMs: 10_000, jitter: 0.5 };

/** Keeps the dataplane connected to one server, with a token. After a failure it tries each other server before the same one again. */
export class ServerLink {
  readonly #deps: DataplaneDeps;
  readonly #stopped = new AbortController();
  readonly #waiting = new Set<(client: ServerClient) => void>();
  readonly #tried = new Set<string>();
  #hosts: readonly string[] = [];
  /** The addresses of the servers, as a server has last announced them. */
  #announced: readonly string[] = [];
  #client: ServerClient | undefined;
  #latest: ServerClient | undefined;
  #isReady = false;
  #loginToken: Secret | undefined;

  constructor(deps: DataplaneDeps) {
    this.#deps = deps;
  }

  /** The connection to the current server; undefined while the dataplane is connecting. */
  get current(): ServerClient | undefined {
    return this.#isReady ? this.#client : undefined;
  }

  /** The current connection, or else the previous one. A server that was abandoned may still answer stale reads, such as DNS queries. */
  get latest(): ServerClient | undefined {
    return this.#latest;
  }

  /** Returns the current connection, and waits while there is none. Returns undefined when the signal aborts first. */
  async next(signal: AbortSignal): Promise<ServerClient | undefined> {
    if (signal.aborted) return undefined;
    if (this.#isReady) return this.#client;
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
    const { clock, random, logger, metrics } = this.#deps;
    const { signal } = this.#stopped;
    for (let failures = 1; !signal.aborted; failures++) {
      const startedMs = clock.monotonic();
      const error = await this.#timed('connect_duration', this.#connect()).then(
        (client) => client.abandoned,
        (thrown: unknown) => thrown,
      );
      this.#isReady = false;
      if (this.#client !== this.#latest) this.#client?.close();
      if (signal.aborted) return;
      logger.warn('no connection to a server', { error: messageOf(error) });
      metrics.incrCounter('connection_errors', 1, { error: status[statusOf(error)] });
      if (statusOf(error) === status.UNAUTHENTICATED) this.#loginToken = undefined;
      // A connection that has lasted longer than the longest pause starts the backoff again.
      if (clock.monotonic() - startedMs > RECONNECT_BACKOFF.maxMs) failures = 1;
      await sleep(clock, backoffMs(RECONNECT_BACKOFF, failures, random), signal).catch(() => undefined);
    }
  }

  /** Logs out, and closes the connection. */
  async stop(): Promise<void> {
    const { settings, logger } = this.#deps;
    const client = this.#client;
    this.#stopped.abort();
    client?.close();
    this.#latest?.close();
    if (client === undefined || this.#loginToken === undefined) return;
    // The logout has a connection of its own. It makes the other calls fail with UNAUTHENTICATED, which would abandon a shared connection
    // before the answer arrives.
    let own: ServerClient | undefined;
    try {
      own = new ServerClient(client.host, settings, this.#deps.clock);
      await own.call('hashicorp.consul.acl.Logout', { token: this.#loginToken.reveal(), datacenter: settings.loginDatacenter });
    } catch (error) {
      logger.warn('the logout has failed, so the token stays valid', { error: messageOf(error) });
    }
    own?.close();
  }

  async #connect(): Promise<ServerClient> {
    const { settings, clock, logger } = this.#deps;
    const host = await this.#chooseHost();
    this.#stopped.signal.throwIfAborted();
    const client = (this.#client = new ServerClient(host, settings, clock));
    if (settings.credentialType === 'login') this.#loginToken ??= await this.#timed('login_duration', this.#logIn(client));
    client.token = this.#loginToken ?? settings.staticToken;
    // The answer shows that the server is up and knows the token.
    await client.call('hashicorp.consul.dataplane.GetSupportedDataplaneFeatures', {});
    if (!settings.serverWatchDisabled) this.#watchServers(client).catch((error: unknown) => client.abandon(error));
    logger.info('connected to a server', { address: host });
    this.#latest?.close();
    this.#latest = client;
    this.#isReady = true;
    for (const resolve of this.#waiting) resolve(client);
    return client;
  }

  async #chooseHost(): Promise<string> {
    const { settings, random } = this.#deps;
    if (this.#hosts.every((host) => this.#tried.has(host))) {
      // The list is cleared before the search, so that the known servers are tried again even when the search fails.
      this.#tried.clear();
      const found = await this.#timed('discover_servers_duration', findHosts(settings.addresses, this.#stopped.signal));
      this.#hosts = [...shuffled(found, random), ...this.#announced];
    }
    const host = this.#hosts.find((candidate) => !this.#tried.has(candidate))!;
    this.#tried.add(host);
    return host;
  }

  async #logIn(client: ServerClient): Promise<Secret> {
    const { settings, logger } = this.#deps;
    const { token } = await client.call('hashicorp.consul.acl.Login', {
      auth_method: settings.loginAuthMethod,
      bearer_token: valueOrFile(settings.loginBearerToken.reveal(), settings.loginBearerTokenPath),
      meta: settings.loginMeta,
      datacenter: settings.loginDatacenter,
      namespace: settings.loginNamespace,
      partition: settings.loginPartition,
    });
    logger.info('logged in', { accessor_id: token?.accessor_id });
    return new Secret(token?.secret_id ?? '');
  }

  /** Follows the list of servers. @throws Error when this server leaves the list or the stream ends */
  async #watchServers(client: ServerClient): Promise<never> {
    let wasListed = false;
    for await (const { servers = [] } of client.watch('hashicorp.consul.serverdiscovery.WatchServers', {})) {
      this.#hosts = this.#announced = servers.map(({ address = '' }) => address).filter((address) => isIP(address) !== 0);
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

/** Returns the servers' IP addresses from DNS, or from the output of `exec=COMMAND`. The command runs without a shell. */
async function findHosts(addresses: string, signal: AbortSignal): Promise<readonly string[]> {
  if (!addresses.startsWith('exec=')) return (await lookup(addresses, { all: true })).map(({ address }) => address);
  const [program = '', ...args] = addresses.slice('exec='.length).trim().split(/\s+/);
  const hosts = (await outputOf(program, args, { signal })).trim().split(/\s+/);
  if (hosts.some((host) => isIP(host) === 0)) throw new Error(`${program} must print IP addresses, and nothing else`);
  return hosts;
}
