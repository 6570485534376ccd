import type { Authorizer } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol/internal';
import type { StateStore } from '../state/store.ts';
import type { StateReader } from '../state/types.ts';

/** The permissions of a token, as they are at the moment. */
export interface TokenAuthorizer extends Authorizer {
  /** The same object for all tokens with equal permissions, so that their callers share answers. Default: the authorizer itself. */
  readonly permissions?: object;
}

/** A token's authorizer, with the highest index of the rows from which it was resolved. */
export interface IndexedAuthorizer {
  readonly authorizer: TokenAuthorizer;
  readonly index: number;
}

/**
 * Resolves tokens to their permissions.
 *
 * 1. A token is resolved again for every answer. A blocked query never answers with permissions that the token has lost meanwhile.
 * 2. The rows that `resolve` reads count for the query: their index is part of the answer's, and a change of them wakes blocked queries.
 * 3. Equal permissions should give the same object each time, because queries share answers by that object.
 */
export interface TokenResolver {
  /**
   * Fetches the data that `resolve` needs and the state lacks, for example from the primary datacenter when tokens are not replicated.
   * Returns undefined when there is nothing to fetch, so that the call goes on at once.
   */
  prepare?(token: Secret, signal: AbortSignal | undefined): Promise<void> | undefined;
  /** Returns the token's permissions. It runs for every call, so it has to be quick. @throws LictorError for a token that does not exist */
  resolve(token: Secret, reader: StateReader): TokenAuthorizer;
  /**
   * Returns the result of `resolve` for the current state, with its index. A resolver with a cache offers this to spare reading the state
   * again.
   */
  rightsOf?(token: Secret): IndexedAuthorizer;
  /**
   * Calls `listener` when the data that `prepare` has fetched for the token changes. Such a change has no index, so only queries that are
   * blocked at that time learn of it at once.
   * @returns a function that unsubscribes
   */
  watch?(token: Secret, listener: () => void): () => void;
}

/** @throws LictorError for a token that does not exist */
export function resolveAuthorizer(token: Secret, resolver: TokenResolver, store: StateStore): IndexedAuthorizer {
  if (resolver.rightsOf !== undefined) return resolver.rightsOf(token);
  const reader = store.plainReader();
  return { authorizer: resolver.resolve(token, reader), index: reader.resultIndex() };
}

/** Tells whether the permissions of one token may have changed since its callers were blocked. */
export interface TokenWatch {
  readonly hasChanged: boolean;
  /** To be called once by each caller that joined. */
  leave(): void;
}

/** Watches the tokens of blocked callers. All callers with one token share one watch. */
export class TokenWatches {
  readonly #store: StateStore;
  readonly #resolver: TokenResolver;
  readonly #onChange: (watch: TokenWatch) => void;
  readonly #watches = new Map<string, SharedWatch>();

  /** @param onChange is called after each change of a watch */
  constructor(store: StateStore, resolver: TokenResolver, onChange: (watch: TokenWatch) => void) {
    this.#store = store;
    this.#resolver = resolver;
    this.#onChange = onChange;
  }

  /** @throws LictorError for a token that does not exist */
  join(token: Secret): TokenWatch {
    const key = token.reveal();
    let watch = this.#watches.get(key);
    if (watch === undefined) {
      watch = this.#start(key, token);
      this.#watches.set(key, watch);
    }
    watch.callers++;
    return watch;
  }

  #start(key: string, token: Secret): SharedWatch {
    const { notifier } = this.#store;
    const reader = this.#store.reader();
    this.#resolver.resolve(token, reader);
    const end = (): void => {
      if (this.#watches.get(key) !== watch) return;
      this.#watches.delete(key);
      notifier.leave(waiter);
      unsubscribe?.();
    };
    const onChange = (): void => {
      watch.hasChanged = true;
      end();
      this.#onChange(watch);
    };
    const watch = new SharedWatch(end);
    // After a restore every blocked query is answered anyway.
    const waiter = notifier.wait(reader.dependencies(), (reason) => (reason === 'changed' ? onChange() : end()));
    const unsubscribe = this.#resolver.watch?.(token, onChange);
    return watch;
  }
}

class SharedWatch implements TokenWatch {
  hasChanged = false;
  callers = 0;
  readonly #end: () => void;

  constructor(end: () => void) {
    this.#end = end;
  }

  leave(): void {
    if (--this.callers === 0) this.#end();
  }
}
