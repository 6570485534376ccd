import type { Consistency, Secret } from '@lictor/protocol';

/** Options of every read. */
export interface QueryOptions {
  /** Blocks until the response's index exceeds this one. A string for indexes that may exceed 2^53, as those of /v1/event/list. */
  readonly index?: number | string;
  /** Blocks until the response's content hash differs. Only GET /v1/agent/service/:id supports it. */
  readonly hash?: string;
  /** The longest time to block. The server's default is 300 s, its limit 600 s. */
  readonly waitMs?: number;
  readonly consistency?: Consistency;
  /** Allows the agent to answer from its cache. */
  readonly cached?: boolean;
  readonly maxAgeMs?: number;
  readonly staleIfErrorMs?: number;
  /** A go-bexpr expression. */
  readonly filter?: string;
  /** Sorts by round-trip time from this node; `_agent` means the agent's own node. */
  readonly near?: string;
  readonly nodeMeta?: Readonly<Record<string, string>>;
  readonly datacenter?: string;
  readonly peer?: string;
  /** Makes the server wait until it has applied this log index, which a write returned as `X-Lictor-Applied-Index`. */
  readonly appliedIndex?: number;
  readonly mergeCentralConfig?: boolean;
  readonly token?: Secret;
  readonly signal?: AbortSignal;
}

/** Options of every write. */
export interface WriteOptions {
  readonly datacenter?: string;
  readonly token?: Secret;
  readonly signal?: AbortSignal;
}

/** Metadata from the response's headers. */
export interface QueryMeta {
  /** X-Consul-Index, which the next blocking query passes as `index`; 0 when the endpoint has none. */
  readonly index: number;
  /** X-Consul-Index as text, because the indexes of /v1/event/list have 64 bits. */
  readonly indexText: string;
  /** X-Consul-ContentHash, or empty. */
  readonly contentHash: string;
  readonly lastContactMs: number;
  readonly knownLeader: boolean;
  readonly cacheHit: boolean;
  readonly cacheAgeMs: number;
  readonly resultsFilteredByAcls: boolean;
  /** How many of an agent's members or proxies the token's rules hide. Absent when they hide none, and for other endpoints. */
  readonly hiddenByAcls?: 'some' | 'all';
  /** `allow` or `deny`; empty when ACLs are disabled. */
  readonly defaultAclPolicy: string;
  /** The decision without a matching intention. A Lictor agent with ACLs sends it with the matches of intentions. */
  readonly defaultIntentionPolicy?: string | undefined;
  /** `streaming`, `blocking-query` or empty. */
  readonly queryBackend: string;
}

/** A read's value with its metadata. */
export interface Answer<T> {
  readonly value: T;
  readonly meta: QueryMeta;
}

/** Lictor's own header: see "Read your writes" in docs/reference/http.md. */
export const APPLIED_INDEX_HEADER = 'x-lictor-applied-index';

/** Where a program took its token from. Lictor's agents name it when they refuse a request. */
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
