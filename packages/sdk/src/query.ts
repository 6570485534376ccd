import type { Consistency, Secret } from '@lictor/protocol/internal';

/** The options of every read. An endpoint ignores those that it does not support. */
export interface QueryOptions {
  /**
   * Blocks until the response's index exceeds this one, which is usually `meta.index` of the previous answer. An index that may exceed
   * 2^53, as those of /v1/event/list do, is given as a string. Default: the read does not block.
   */
  readonly index?: number | string;
  /**
   * Blocks until the response's content hash differs from this one. Only GET /v1/agent/service/:id supports it. Default: the read does not
   * block.
   */
  readonly hash?: string;
  /** The longest time that `index` or `hash` blocks, in ms. The server allows at most 600,000. Default: 300,000. */
  readonly waitMs?: number;
  /**
   * With `stale` any server answers, also without a leader, and its data may be out of date. With `consistent` the leader first confirms
   * its leadership with a quorum. Default: the leader answers without that confirmation.
   */
  readonly consistency?: Consistency;
  /** Allows the agent to answer from its cache. It has no effect with `consistency: 'consistent'`. Default: false. */
  readonly cached?: boolean;
  /**
   * With `cached`, the age in ms after which the agent fetches an answer again. It is rounded to seconds, and does not apply to answers
   * that the agent refreshes in the background. Default: no limit.
   */
  readonly maxAgeMs?: number;
  /**
   * With `cached`, the age in ms up to which the agent returns its old answer when fetching a new one fails. It is rounded to seconds.
   * Default: the read fails.
   */
  readonly staleIfErrorMs?: number;
  /** Returns only the items that match this filter expression, such as `Service.Port == 8080`. Default: all items. */
  readonly filter?: string;
  /** Sorts by round-trip time from this node; `_agent` means the agent's own node. Default: the endpoint's own order. */
  readonly near?: string;
  /** Returns only the items of nodes that have all these pairs in their metadata. Default: those of all nodes. */
  readonly nodeMeta?: Readonly<Record<string, string>>;
  /** The datacenter to read from. Default: the client's, or else the agent's. */
  readonly datacenter?: string;
  /** Reads what was imported from the peered cluster of this name. Default: the cluster's own data. */
  readonly peer?: string;
  /**
   * Makes the server wait until it has applied this log index, which a write returned as `X-Lictor-Applied-Index`. Default: with
   * `readYourWrites` the index of the client's latest write, and otherwise none.
   */
  readonly appliedIndex?: number;
  /** Merges `proxy-defaults` and `service-defaults` into the proxies and gateways of the answer. Default: false. */
  readonly mergeCentralConfig?: boolean;
  /** The ACL token of this request. Default: the client's. */
  readonly token?: Secret;
  /** Cancels the request, which then fails with a `TransportError`. Default: none. */
  readonly signal?: AbortSignal;
}

/** The options of every write. */
export interface WriteOptions {
  /** The datacenter to write to. Default: the client's, or else the agent's. */
  readonly datacenter?: string;
  /** The ACL token of this request. Default: the client's. */
  readonly token?: Secret;
  /** Cancels the request, which then fails with a `TransportError`. The write may still take effect. Default: none. */
  readonly signal?: AbortSignal;
}

/** Metadata from the response's headers. */
export interface QueryMeta {
  /** X-Consul-Index, which the next blocking query passes as `index`; 0 when the endpoint has none. */
  readonly index: number;
  /** X-Consul-Index as text, because the indexes of /v1/event/list have 64 bits. */
  readonly indexText: string;
  /** X-Consul-ContentHash, which the next blocking query passes as `hash`; empty when the endpoint has none. */
  readonly contentHash: string;
  /** The time in ms since the server that answered has last heard from the leader; 0 when the leader answered. */
  readonly lastContactMs: number;
  /** Whether the server that answered knows a leader. */
  readonly knownLeader: boolean;
  /** Whether the answer came from the agent's cache. */
  readonly cacheHit: boolean;
  /** The age of a cached answer in ms. The agent reports whole seconds. */
  readonly cacheAgeMs: number;
  /** Whether items were left out because the token may not read them. */
  readonly resultsFilteredByAcls: boolean;
  /** How many of an agent's members or proxies the token's rules hide. Absent when they hide none, and for other endpoints. */
  readonly hiddenByAcls?: 'some' | 'all';
  /** The agent's default ACL policy, `allow` or `deny`; empty when ACLs are disabled. */
  readonly defaultAclPolicy: string;
  /** The decision for a call that no intention matches. A Lictor agent with ACLs sends it in answer to `matchIntentions`. */
  readonly defaultIntentionPolicy?: string | undefined;
  /** How the agent got the answer: `streaming`, `blocking-query`, or empty when the agent does not say. */
  readonly queryBackend: string;
}

/** A read's value with its metadata. */
export interface Answer<T> {
  readonly value: T;
  readonly meta: QueryMeta;
}

/** Lictor's own header: see "Read your writes" in docs/reference/http.md. */
export const APPLIED_INDEX_HEADER = 'x-lictor-applied-index';

/** Where a program took its token from. Lictor's agents name this source when they refuse a request. */
export type TokenSource = 'flag' | 'flag-file' | 'environment' | 'environment-file';
export const TOKEN_SOURCE_HEADER = 'x-lictor-token-source';

/** Adds `options` to a request's query and headers. They take precedence over the client's configuration. */
export function applyQueryOptions(options: QueryOptions, query: URLSearchParams, headers: Record<string, string>): void {
  applyWriteOptions(options, query, headers);
  if (options.index !== undefined && Number(options.index) > 0) query.set('index', String(options.index));
  if (options.hash !== undefined && options.hash !== '') query.set('hash', options.hash);
  if (options.waitMs !== undefined && options.waitMs > 0) query.set('wait', `${Math.max(1, Math.trunc(options.waitMs))}ms`);
  if (options.consistency === 'stale' || options.consistency === 'consistent') query.set(options.consistency, '');
  if (options.filter) query.set('filter', options.filter);
  if (options.near) query.set('near', options.near);
  if (options.peer) query.set('peer', options.peer);
  if (options.appliedIndex) headers[APPLIED_INDEX_HEADER] = String(options.appliedIndex);
  if (options.mergeCentralConfig) query.set('merge-central-config', '');
  for (const [key, value] of Object.entries(options.nodeMeta ?? {})) query.append('node-meta', `${key}:${value}`);
  if (options.cached && options.consistency !== 'consistent') applyCacheOptions(options, query, headers);
}

export function applyWriteOptions(options: WriteOptions, query: URLSearchParams, headers: Record<string, string>): void {
  if (options.datacenter) query.set('dc', options.datacenter);
  if (options.token !== undefined && !options.token.isEmpty) headers['x-consul-token'] = options.token.reveal();
}

function applyCacheOptions(options: QueryOptions, query: URLSearchParams, headers: Record<string, string>): void {
  query.set('cached', '');
  const directives: string[] = [];
  if (options.maxAgeMs) directives.push(`max-age=${Math.round(options.maxAgeMs / 1000)}`);
  if (options.staleIfErrorMs) directives.push(`stale-if-error=${Math.round(options.staleIfErrorMs / 1000)}`);
  if (directives.length > 0) headers['cache-control'] = directives.join(', ');
}

/** Reads the metadata from the response's headers. @param header Returns a header by its lower-case name */
export function parseQueryMeta(header: (name: string) => string): QueryMeta {
  const hidden = header('x-lictor-hidden-by-acls');
  return {
    index: count(header('x-consul-index')),
    indexText: header('x-consul-index'),
    contentHash: header('x-consul-contenthash'),
    lastContactMs: count(header('x-consul-lastcontact')),
    knownLeader: header('x-consul-knownleader') === 'true',
    cacheHit: header('x-cache').toUpperCase() === 'HIT',
    cacheAgeMs: count(header('age')) * 1000,
    resultsFilteredByAcls: header('x-consul-results-filtered-by-acls') === 'true',
    ...((hidden === 'some' || hidden === 'all') && { hiddenByAcls: hidden }),
    defaultAclPolicy: header('x-consul-default-acl-policy'),
    defaultIntentionPolicy: header('x-lictor-default-intention-policy') || undefined,
    queryBackend: header('x-consul-query-backend'),
  };
}

function count(text: string): number {
  return /^\d{1,16}$/.test(text) ? Number(text) : 0;
}
