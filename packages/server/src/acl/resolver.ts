import type { Clock, Logger, Metrics } from '@lictor/base';
import {
  atExpiry,
  Authorizers,
  createPermissionRecorder,
  isExpired,
  isTokenNotFound,
  RemoteTokens,
  type ResolvedAuthorizer,
  tokenNotFound,
} from '@lictor/mesh/internal';
import {
  type AclToken,
  ANONYMOUS_ACCESSOR_ID,
  ANONYMOUS_SECRET_ID,
  NO_TOKEN,
  type RaftIndex,
  type ResolvedToken,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import { bootstrapIndexOf } from '../fsm/commands/acl.ts';
import type { StateStore } from '../state/store.ts';
import { aclLearningModesTable, aclPoliciesTable, aclRolesTable, aclTokensTable } from '../state/tables/acl.ts';
import type { StateReader, Table } from '../state/types.ts';
import type { ServerAclConfig } from './config.ts';
import { learningModeOf, resolveStoredToken, type RowReader } from './token-rules.ts';

export interface AclResolverDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: StateStore;
  /** Reaches the leader and the primary datacenter. */
  readonly server: ServerRpc;
}

/**
 * An authorizer with the rows that it was compiled from. Rows are immutable, so the authorizer is valid as long as the state holds the same
 * row objects.
 */
interface Compiled {
  readonly authorizer: ResolvedAuthorizer;
  readonly reads: readonly RowRead[];
}

interface IndexedAuthorizer {
  readonly authorizer: ResolvedAuthorizer;
  readonly index: number;
}

interface RowRead {
  readonly table: Table<RaftIndex>;
  readonly key: string;
  readonly row: unknown;
}

/**
 * Limits the tokens that are cached from the primary datacenter. Each of them keeps a blocking query open, and the stream to the primary
 * allows 10,000 concurrent calls.
 */
const MAX_REMOTE_TOKENS = 4096;

/** Stands in for the anonymous token until the leader has written it, and while the primary datacenter has ACLs disabled. */
const BARE_ANONYMOUS: ResolvedToken = {
  accessorId: ANONYMOUS_ACCESSOR_ID,
  expiresAtMs: 0,
  sources: [],
  isLearning: false,
  recordedSince: 0,
};

/**
 * Resolves tokens to authorizers from the replicated state; this is the `TokenResolver` of a server with ACLs. A secondary datacenter asks
 * the primary for tokens that it does not have: all global tokens without token replication, and otherwise only tokens that have not been
 * replicated yet.
 */
export class AclResolver {
  readonly #authorizers: Authorizers;
  readonly #config: ServerAclConfig;
  readonly #datacenter: string;
  readonly #deps: AclResolverDeps;
  /** Undefined in the primary datacenter. */
  readonly #remote: RemoteTokens | undefined;
  readonly #compiled = new WeakMap<AclToken | ResolvedToken, Compiled>();
  /** The stored tokens that were used since the last change of an ACL table, by secret. */
  readonly #recent = new Map<string, IndexedAuthorizer>();
  readonly #stopped = new AbortController();

  constructor(config: ServerAclConfig, datacenter: string, deps: AclResolverDeps) {
    this.#authorizers = new Authorizers(config);
    this.#config = config;
    this.#datacenter = datacenter;
    this.#deps = deps;
    if (config.primaryDatacenter === datacenter) return;
    this.#remote = new RemoteTokens(
      { ...config, maxTokens: MAX_REMOTE_TOKENS },
      {
        ...deps,
        resolve: (options) => deps.server.call('ACL.ResolveToken', { datacenter }, { ...options, datacenter: config.primaryDatacenter }),
      },
    );
  }

  prepare(token: Secret): Promise<void> | undefined {
    const remote = this.#remote;
    if (remote === undefined || this.#stored(token, this.#deps.store.plainReader()) !== undefined || remote.peek(token) !== undefined)
      return undefined;
    return remote.refresh(token).then(
      () => undefined,
      (error: unknown) =>
        isTokenNotFound(error) && this.#countsAsAnonymous(token) ? this.prepare(NO_TOKEN) : Promise.reject(error as Error),
    );
  }

  resolve(token: Secret, reader: StateReader): ResolvedAuthorizer {
    const found = this.#stored(token, reader) ?? this.#remote?.last(token) ?? (token.isEmpty ? BARE_ANONYMOUS : undefined);
    const authorizer = found === undefined ? undefined : this.#authorizerOf(token, found, reader);
    if (authorizer !== undefined && !isExpired(authorizer.token, this.#deps.clock)) return authorizer;
    if (this.#countsAsAnonymous(token)) return this.resolve(NO_TOKEN, reader);
    throw tokenNotFound({ needsBootstrap: this.#remote === undefined && bootstrapIndexOf(reader) === 0 });
  }

  rightsOf(token: Secret): IndexedAuthorizer {
    const { clock, metrics, store } = this.#deps;
    const known = this.#recent.get(token.reveal());
    if (known !== undefined && !isExpired(known.authorizer.token, clock)) return known;
    const startMs = clock.monotonic();
    const reader = store.plainReader();
    const resolved = { authorizer: this.resolve(token, reader), index: reader.resultIndex() };
    metrics.addSample('acl.ResolveToken', clock.monotonic() - startMs);
    if (this.#stored(token, reader)?.AccessorID !== resolved.authorizer.accessorId) return resolved;
    if (this.#recent.size === 0) this.#forgetAtNextChange();
    this.#recent.set(token.reveal(), resolved);
    return resolved;
  }

  /**
   * Calls `listener` for changes that the local state does not show: when the token expires, and when the primary datacenter reports a
   * change of it.
   */
  watch(token: Secret, listener: () => void): () => void {
    const { clock, store } = this.#deps;
    const resolved = this.resolve(token, store.plainReader()).token;
    const timer = resolved.expiresAtMs > 0 ? atExpiry(resolved, clock, listener) : undefined;
    const unsubscribe = this.#remote?.watch(token, listener);
    return () => {
      timer?.cancel();
      unsubscribe?.();
    };
  }

  stop(): void {
    this.#stopped.abort();
    this.#remote?.stop();
  }

  #forgetAtNextChange(): void {
    const { store } = this.#deps;
    const reader = store.reader();
    for (const table of [aclTokensTable, aclPoliciesTable, aclRolesTable, aclLearningModesTable]) reader.count(table);
    const waiter = store.notifier.wait(reader.dependencies(), () => {
      store.notifier.leave(waiter);
      this.#recent.clear();
    });
  }

  /**
   * A cluster without ACLs ignores the tokens that clients send, so log-only mode must treat an unknown token as anonymous instead of
   * refusing it.
   */
  #countsAsAnonymous(token: Secret): boolean {
    return this.#config.isLogOnly && !token.isEmpty;
  }

  #stored(token: Secret, reader: StateReader): AclToken | undefined {
    // Tokens left over from a time with token replication are ignored, because their deletion in the primary would never arrive here.
    if (this.#remote !== undefined && !this.#config.replicatesTokens) return undefined;
    const [row] = reader.find(aclTokensTable, 'secret', token.isEmpty ? ANONYMOUS_SECRET_ID : token.reveal());
    return row;
  }

  #authorizerOf(token: Secret, found: AclToken | ResolvedToken, reader: StateReader): ResolvedAuthorizer {
    const known = this.#compiled.get(found);
    // Reading the rows again also makes the caller's query depend on them.
    if (known?.reads.every(({ table, key, row }) => reader.get(table, key) === row) === true) return known.authorizer;
    const reads: RowRead[] = [];
    const noting: RowReader = {
      get: (table, key) => {
        const row = reader.get(table, key);
        reads.push({ table: table as unknown as Table<RaftIndex>, key, row });
        return row;
      },
    };
    const isStored = 'AccessorID' in found;
    if (isStored) this.#remote?.forget(token);
    const resolved = isStored
      ? resolveStoredToken(noting, found, this.#datacenter)
      : { ...found, ...learningModeOf(noting, found.accessorId) };
    const authorizer = this.#authorizers.create(resolved, createPermissionRecorder(token, resolved, this.#deps, this.#stopped.signal));
    this.#compiled.set(found, { authorizer, reads });
    return authorizer;
  }
}
