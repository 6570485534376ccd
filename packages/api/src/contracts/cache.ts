import type { Steps } from '@lictor/base';
import type {
  IssuedCert,
  LictorError,
  ProxyReport,
  ProxySnapshot,
  ProxySnapshotRequest,
  QueryMeta,
  ReadMethod,
  RpcRequest,
  RpcValue,
  Secret,
} from '@lictor/protocol/internal';

/**
 * The request for a leaf. Cached reads have the name of their RPC method; the agent itself answers `ConnectCA.Leaf` (key, CSR, signature).
 */
export interface LeafRequest {
  /** The service whose identity the leaf has. */
  readonly service: string;
  /** Asks for the identity that all mesh gateways share, instead of the service's. Default: false. */
  readonly isMeshGateway?: boolean;
  /** The hosts of an ingress or API gateway, which the leaf gets as DNS names. Default: none. */
  readonly dnsNames?: readonly string[];
}
export type CacheType = ReadMethod | 'ConnectCA.Leaf';
export type CacheRequest<T extends CacheType> = T extends ReadMethod ? RpcRequest<T> : LeafRequest;
export type CacheValue<T extends CacheType> = T extends ReadMethod ? RpcValue<T> : IssuedCert;

export interface CacheOptions {
  /** The caller's token. Each token has its own entries. */
  readonly token: Secret;
  /** The datacenter to ask. Default: the agent's own. */
  readonly datacenter?: string;
  /** Blocks until the value's index exceeds this one. Default: the call does not block. */
  readonly minIndex?: number;
  /** The longest time in ms for which a call with `minIndex` blocks. Default: 300,000. */
  readonly maxWaitMs?: number;
  /** For a read that does not block: the age in ms from which its value is fetched again (`max-age`). Default: no limit. */
  readonly maxAgeMs?: number;
  /** For a read that does not block: fetches the value again whatever its age (`must-revalidate`). Default: false. */
  readonly mustRevalidate?: boolean;
  /** The age in ms up to which the cached value is returned when fetching it again fails (`stale-if-error`). */
  readonly staleIfErrorMs?: number;
  /** Ends the wait of a blocking call. */
  readonly signal?: AbortSignal;
}

export interface CacheResult<T extends CacheType> {
  readonly value: CacheValue<T>;
  readonly meta: QueryMeta;
  /** True when the value was cached (header X-Cache). */
  readonly hit: boolean;
  /** The time since the value was last known to be current (header Age). It grows while the servers cannot be reached. */
  readonly ageMs: number;
}

export interface WatchOptions extends Pick<CacheOptions, 'token' | 'datacenter'> {
  /** Ends the watch. */
  readonly signal: AbortSignal;
  /** Repeats a read that does not block at once, because its value is known to be out of date. Default: false. */
  readonly mustRevalidate?: boolean | undefined;
}

/** The state of a watched entry. */
export interface CacheUpdate<T extends CacheType> {
  /** The last good value. It stays during an outage, and only a denial removes it. Undefined until the first value. */
  readonly value: CacheValue<T> | undefined;
  /** The reason why the last attempt to refresh the value failed. Undefined after a success. */
  readonly error: LictorError | undefined;
  /** True when the servers have left rows out of the value, because the token may not read them. */
  readonly isFiltered?: boolean;
}

/**
 * The agent's cache. It is filled on demand with one entry for each type, datacenter, token and request. An entry is kept current
 * while it is used. Errors never replace a value, except for a denial.
 */
export interface AgentCache {
  get<T extends CacheType>(type: T, request: CacheRequest<T>, options: CacheOptions): Promise<CacheResult<T>>;
  /**
   * Watches an entry until the signal aborts.
   *
   * 1. `onUpdate` is called with the entry's state as soon as there is a value or an error, and again whenever one of the two changes. It is
   *    never called before `watch` returns, and it must not throw.
   * 2. While a promise from `onUpdate` is pending there is no other call. The next one has the latest state.
   * 3. An error does not end the watch. The entry is fetched again after pauses that grow up to a minute.
   * 4. A watched entry stays in the cache. Reads that do not block are repeated every 30 seconds, and prepared queries every 5.
   *
   * `watchReads` combines several entries.
   */
  watch<T extends CacheType>(
    type: T,
    request: CacheRequest<T>,
    options: WatchOptions,
    onUpdate: (update: CacheUpdate<T>) => void | Promise<void>,
  ): void;
  readonly entryCount: number;
}

export interface SnapshotOptions extends Omit<WatchOptions, 'mustRevalidate'> {
  /** Whether the token may have a service's private key now. The cache keeps a leaf after the token has lost that permission. */
  readonly mayRepresent: (service: string) => boolean;
  /** Adds the parts that only Envoy uses: unhealthy endpoints, the telemetry collector, and what its extensions need. Default: false. */
  readonly isEnvoy?: boolean | undefined;
  /** The node in the catalog on which the proxy is registered. Default: the proxy is registered with this agent. */
  readonly catalogNode?: string | undefined;
  /**
   * Until this signal aborts, the first snapshot also waits for failed reads that it could do without, such as those of an unreachable
   * datacenter. Default: a failed read leaves a gap at once.
   */
  readonly noGapsUntil?: AbortSignal | undefined;
  /** Spreads the builds of many proxies, and the steps of a large one, over turns of the event loop. Default: each build runs at once. */
  readonly slices?: { turn(): Promise<void>; run<T>(steps: Steps<T>): Promise<T> };
}

/** The open streams of proxies, each as the function that describes it. */
export type ProxyStreams = Set<() => ProxyReport>;

/** The source of the snapshots that configure proxies and gateways. It keeps them current from the cache. */
export interface ProxySnapshots {
  /**
   * Calls `onSnapshot` with the first complete snapshot and after each change, until the signal aborts. Changes that happen while its promise is
   * pending lead to one further call.
   * @throws LictorError when there can be no snapshot: the proxy is not registered, the token is refused, or the servers have never answered
   */
  follow(
    request: ProxySnapshotRequest,
    options: SnapshotOptions,
    onSnapshot: (snapshot: ProxySnapshot) => void | Promise<void>,
  ): Promise<void>;
}
