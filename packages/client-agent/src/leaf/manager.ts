import type { AgentCache, CacheOptions, CacheResult, LeafRequest } from '@lictor/api/internal';
import type { Clock, Logger, Metrics, Random, Timer } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { foldName, type IssuedCert, LictorError, NO_TOKEN, type QueryMeta, type ServerRpc } from '@lictor/protocol/internal';
import { EntryListeners } from '../cache/entry-listeners.ts';
import { IDLE_TTL_MS, type LeafSource, type ListenOptions, type OnUpdate } from '../cache/index.ts';
import { LeafMachine } from './machine.ts';
import { createSigningQueue, issueLeaf, type IssueRequest } from './signing.ts';

/** The interval at which wall-clock times are compared. A timer for three days would not advance while a laptop sleeps. */
const TICK_MS = 5_000;
const DEFAULT_WAIT_MS = 300_000;
/** The most leaves; each needs a few kilobytes for its key and certificate. */
const MAX_LEAVES = 10_000;
/** How long the leaf of a service that has left this agent is kept, in case that service only restarts. */
const DEREGISTERED_TTL_MS = 600_000;

export interface LeafDeps {
  readonly server: ServerRpc;
  readonly cache: AgentCache;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly config: () => RuntimeConfig;
  /** The spelling with which a service of this agent was registered, for a name in any case. */
  readonly registeredName: (name: string) => string | undefined;
}

interface Leaf {
  readonly key: string;
  readonly request: LeafRequest;
  readonly options: Pick<CacheOptions, 'token'> & { readonly datacenter: string };
  readonly machine: LeafMachine;
  readonly listeners: EntryListeners;
  /** True when a service of this agent has exactly this name. */
  isRegistered: boolean;
  cert: IssuedCert | undefined;
  /** The error of the last request for a signature; undefined after a success. */
  lastError: LictorError | undefined;
  lastUsedMs: number;
}

/** Issues the leaves of this agent's services on demand, renews them, replaces them after a change of the root, and drops idle ones. */
export class LeafManager implements LeafSource {
  readonly #deps: LeafDeps;
  readonly #leaves = new Map<string, Leaf>();
  /** Finds the leaf of a watch. Its request cannot, because the key changes when a service with capitals is registered or deregistered. */
  readonly #byListeners = new WeakMap<EntryListeners, Leaf>();
  readonly #stopped = new AbortController();
  readonly #queue = createSigningQueue();
  #ticker: Timer | undefined;
  /** Ends the watch on the roots, which lasts as long as there are leaves. */
  #rootsWatch: AbortController | undefined;
  #activeRootId: string | undefined;

  constructor(deps: LeafDeps) {
    this.#deps = deps;
  }

  get entryCount(): number {
    return this.#leaves.size;
  }

  stop(): void {
    this.#stopped.abort(new Error('agent is shutting down'));
    this.#ticker?.cancel();
    for (const leaf of this.#leaves.values()) this.#drop(leaf);
  }

  /** Returns a leaf; with `minIndex` it blocks until the next one. @throws the LictorError of the first signature */
  async get(request: LeafRequest, options: CacheOptions): Promise<CacheResult<'ConnectCA.Leaf'>> {
    if (request.service === '') throw withoutService();
    const { clock } = this.#deps;
    const minIndex = options.minIndex ?? 0;
    const deadlineMs = clock.monotonic() + (options.maxWaitMs ?? DEFAULT_WAIT_MS);
    let hasWaited = false;
    // oxlint-disable-next-line lictor/one-blocking-query-loop -- This loop answers a blocking query, and sends none.
    for (;;) {
      const leaf = this.#leaf(request, options);
      if (leaf.machine.request()) this.#sign(leaf);
      const nowMs = clock.monotonic();
      const { cert } = leaf;
      if (cert !== undefined && (minIndex === 0 || cert.ModifyIndex !== minIndex || nowMs >= deadlineMs)) {
        return { value: cert, meta: metaOf(cert), hit: !hasWaited, ageMs: 0 };
      }
      if (nowMs >= deadlineMs) throw new LictorError('deadline-exceeded', 'timed out waiting for the certificate');
      hasWaited = true;
      await leaf.listeners.wait(clock, cert === undefined ? 0 : minIndex, Math.max(0, deadlineMs - nowMs), options.signal);
    }
  }

  listen(request: LeafRequest, options: ListenOptions, onUpdate: OnUpdate<'ConnectCA.Leaf'>): () => void {
    if (request.service === '') {
      onUpdate({ value: undefined, error: withoutService() });
      return () => undefined;
    }
    const leaf = this.#leaf(request, options);
    const watch = leaf.listeners.watch(() => {
      if (this.#stopped.signal.aborted) return;
      const { cert, lastError } = this.#byListeners.get(watch.owner) ?? leaf;
      if (cert !== undefined || lastError !== undefined) onUpdate({ value: cert, error: lastError });
    });
    if (leaf.machine.request()) this.#sign(leaf);
    watch.wake();
    return () => {
      leaf.listeners.endWatch(watch);
      leaf.lastUsedMs = this.#deps.clock.monotonic();
    };
  }

  /** One leaf serves `Billing` and `billing`. It contains the registered spelling, because other proxies compare SPIFFE IDs exactly. */
  #leaf(request: LeafRequest, options: Pick<CacheOptions, 'token' | 'datacenter'>): Leaf {
    const { clock, random, config, registeredName } = this.#deps;
    const registered = registeredName(request.service);
    const datacenter = options.datacenter || config().datacenter;
    const token = options.token.reveal();
    const variant = request.isMeshGateway === true ? '/mesh-gateway' : (request.dnsNames?.join() ?? '');
    const key = `${datacenter.length}|${datacenter}|${token.length}|${token}|${variant}|${registered ?? foldName(request.service)}`;
    const known = this.#leaves.get(key);
    if (known !== undefined && (registered === undefined || known.request.service === registered)) {
      known.lastUsedMs = clock.monotonic();
      known.isRegistered = registered !== undefined;
      return known;
    }
    if (known === undefined && this.#leaves.size >= MAX_LEAVES) this.#makeRoom();
    const leaf: Leaf = {
      key,
      request: { ...request, service: registered ?? request.service },
      options: { token: options.token, datacenter },
      machine: new LeafMachine(random, config().connect.leafRootChangeSpreadMs),
      listeners: new EntryListeners(),
      isRegistered: registered !== undefined,
      cert: undefined,
      lastError: undefined,
      lastUsedMs: clock.monotonic(),
    };
    this.#leaves.set(key, leaf);
    this.#byListeners.set(leaf.listeners, leaf);
    this.#scheduleTick();
    if (known !== undefined) leaf.listeners.replace(known.listeners);
    return leaf;
  }

  #sign(leaf: Leaf): void {
    void this.#issue(leaf).then(
      (cert) => {
        if (this.#leaves.get(leaf.key) !== leaf) return;
        leaf.cert = cert;
        leaf.lastError = undefined;
        this.#deps.metrics.incrCounter('leaf-certs.generated', 1);
        leaf.listeners.notifyChange();
        leaf.listeners.notifyWatches();
        this.#watchRoots();
        // The root may have changed during the request.
        if (leaf.options.datacenter === this.#deps.config().datacenter) this.#followRoot(leaf);
      },
      (thrown: unknown) => {
        if (this.#leaves.get(leaf.key) === leaf) this.#signatureFailed(leaf, LictorError.from(thrown));
      },
    );
  }

  #signatureFailed(leaf: Leaf, error: LictorError): void {
    const { clock, logger } = this.#deps;
    const { cert, listeners, machine } = leaf;
    leaf.lastError = error;
    machine.failed(clock.now(), error.code === 'rate-limited');
    // After a denial the leaf is given up, because its renewal would otherwise be retried for days.
    const isUseless = cert === undefined || error.code === 'permission-denied';
    if (isUseless) listeners.failAll(error);
    else {
      const { service } = leaf.request;
      logger.warn('leaf certificate is not renewed yet, the current one stays in use', { service, error: error.message });
    }
    listeners.notifyWatches();
    if (isUseless && listeners.isEmpty) this.#drop(leaf);
  }

  async #issue(leaf: Leaf): Promise<IssuedCert> {
    const { cache, clock, logger } = this.#deps;
    const { datacenter, token } = leaf.options;
    const roots = await cache.get('ConnectCA.Roots', {}, { token: NO_TOKEN, datacenter });
    const cert = await this.#request({ ...leaf.request, datacenter, token, roots: roots.value });
    if (Date.parse(cert.ValidAfter) > clock.now()) {
      const fields = { service: leaf.request.service, valid_after: cert.ValidAfter };
      logger.warn('leaf certificate is not valid yet: this clock is behind, or that of the CA is ahead', fields);
    }
    leaf.machine.signed({
      validFromMs: Date.parse(cert.ValidAfter),
      validUntilMs: Date.parse(cert.ValidBefore),
      rootId: roots.value.ActiveRootID,
    });
    return cert;
  }

  #scheduleTick(): void {
    this.#ticker ??= this.#deps.clock.setTimer(TICK_MS, () => {
      this.#ticker = undefined;
      this.#tick();
      if (this.#leaves.size > 0 && !this.#stopped.signal.aborted) this.#scheduleTick();
    });
  }

  #tick(): void {
    const { clock, metrics, registeredName } = this.#deps;
    for (const known of this.#leaves.values()) {
      const { isEmpty, isWatched } = known.listeners;
      const isDeregistered = known.isRegistered && registeredName(known.request.service) === undefined;
      if (isEmpty && clock.monotonic() - known.lastUsedMs >= (isDeregistered ? DEREGISTERED_TTL_MS : IDLE_TTL_MS)) {
        metrics.incrCounter('cache.evict_expired', 1);
        this.#drop(known);
        continue;
      }
      // A watch may have begun before its service was registered with another spelling.
      const isNewlyRegistered = isWatched && !known.isRegistered && registeredName(known.request.service) !== undefined;
      const leaf = isNewlyRegistered ? this.#leaf(known.request, known.options) : known;
      if (leaf !== known) {
        leaf.listeners.replace(known.listeners);
        leaf.listeners.notifyWatches();
        if (this.#leaves.get(known.key) === known) this.#drop(known);
      }
      if (leaf.machine.tick(clock.now(), isWatched)) this.#sign(leaf);
    }
  }

  #watchRoots(): void {
    if (this.#rootsWatch !== undefined) return;
    this.#rootsWatch = new AbortController();
    const { cache, config } = this.#deps;
    const options = { token: NO_TOKEN, datacenter: config().datacenter, signal: this.#rootsWatch.signal };
    cache.watch('ConnectCA.Roots', {}, options, ({ value: roots }) => {
      if (roots === undefined || roots.ActiveRootID === this.#activeRootId) return;
      this.#activeRootId = roots.ActiveRootID;
      for (const leaf of this.#leaves.values()) this.#followRoot(leaf);
    });
  }

  /** Schedules a renewal when the leaf was not signed under the active root. */
  #followRoot(leaf: Leaf): void {
    const { clock } = this.#deps;
    const { machine } = leaf;
    const nowMs = clock.now();
    if (this.#activeRootId === undefined) return;
    machine.rootChanged(nowMs, this.#activeRootId);
    if (machine.state.kind !== 'valid' || machine.state.life.rootId === this.#activeRootId) return;
    // The leaf gets its own timer, because ticks would bunch the renewals into steps of five seconds.
    clock.setTimer(Math.max(0, machine.state.renewAtMs - nowMs), () => {
      if (this.#leaves.get(leaf.key) === leaf && machine.tick(clock.now())) this.#sign(leaf);
    });
  }

  #makeRoom(): void {
    const idle = [...this.#leaves.values()].filter((leaf) => leaf.listeners.isEmpty).sort((a, b) => a.lastUsedMs - b.lastUsedMs);
    for (const leaf of idle.slice(0, MAX_LEAVES / 20)) this.#drop(leaf);
  }

  /** Requests to other datacenters bypass the queue, so that an unreachable datacenter cannot delay local leaves. */
  #request(request: IssueRequest): Promise<IssuedCert> {
    const { server, config } = this.#deps;
    const issue = (): Promise<IssuedCert> => issueLeaf(server, request, this.#stopped.signal);
    return request.datacenter === config().datacenter ? this.#queue(issue) : issue();
  }

  #drop(leaf: Leaf): void {
    this.#leaves.delete(leaf.key);
    leaf.listeners.failAll(new LictorError('unavailable', 'cache entry dropped'));
    if (this.#leaves.size > 0) return;
    this.#rootsWatch?.abort();
    this.#rootsWatch = undefined;
    this.#activeRootId = undefined;
  }
}

function metaOf(cert: IssuedCert): QueryMeta {
  return {
    index: Math.max(1, cert.ModifyIndex),
    knownLeader: true,
    lastContactMs: 0,
    consistency: 'default',
    resultsFilteredByAcls: false,
  };
}

function withoutService(): LictorError {
  return new LictorError('rejected', 'URI must be either service, agent, server, or kind');
}
