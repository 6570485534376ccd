import type { Metrics } from '@lictor/base';
import type { AclSettings, ResolvedToken, Secret } from '@lictor/protocol/internal';
import { allowAll, type Authorizer } from './authorizer.ts';
import { Authorizers } from './authorizers.ts';
import { createPermissionRecorder, type PermissionRecorderDeps } from './permission-recorder.ts';
import { RemoteTokens } from './remote-tokens.ts';

export interface TokenCacheDeps extends PermissionRecorderDeps {
  readonly metrics: Metrics;
}

/** Each token holds a blocking query. A stream to a server carries 10,000 calls at a time, of which the agent's cache may use 8,000. */
const MAX_TOKENS = 1024;

/** Caches the authorizers of tokens, for the decisions that an agent makes itself. `RemoteTokens` describes how current they are. */
export class TokenCache {
  readonly #deps: TokenCacheDeps;
  readonly #tokens: RemoteTokens;
  readonly #authorizers: Authorizers;
  readonly #known = new WeakMap<ResolvedToken, Authorizer>();
  readonly #stopped = new AbortController();

  constructor({ datacenter, ...settings }: AclSettings & { readonly datacenter: string }, deps: TokenCacheDeps) {
    this.#deps = deps;
    this.#authorizers = new Authorizers(settings);
    this.#tokens = new RemoteTokens(
      { ...settings, maxTokens: MAX_TOKENS },
      { ...deps, resolve: (options) => deps.server.call('ACL.ResolveToken', { datacenter }, options) },
    );
  }

  /**
   * Returns the cached authorizer, which stays the same object while the token is unchanged, or undefined when the servers have to be
   * asked.
   * @throws LictorError `permission-denied`
   */
  peek(token: Secret): Authorizer | undefined {
    const resolved = this.#tokens.peek(token);
    if (resolved === undefined) return undefined;
    this.#deps.metrics.incrCounter('acl.token.cache_hit');
    return this.#authorizerOf(token, resolved);
  }

  /** @throws LictorError `permission-denied`, or why the servers cannot be reached when the token was never seen */
  async resolve(token: Secret): Promise<Authorizer> {
    return this.peek(token) ?? this.confirm(token);
  }

  /** Like `resolve`, but asks the leader even for a cached token, because a permission granted a moment ago may not have arrived yet. */
  async confirm(token: Secret): Promise<Authorizer> {
    const { clock, metrics } = this.#deps;
    const startMs = clock.monotonic();
    metrics.incrCounter('acl.token.cache_miss');
    try {
      return this.#authorizerOf(token, await this.#tokens.refresh(token));
    } finally {
      metrics.addSample('acl.ResolveToken', clock.monotonic() - startMs);
    }
  }

  /**
   * Calls `listener` whenever the permissions of a token that was just resolved may have changed, until the token is dropped.
   * @returns a function that removes the listener
   */
  watch(token: Secret, listener: () => void): () => void {
    return this.#tokens.watch(token, listener);
  }

  stop(): void {
    this.#stopped.abort();
    this.#tokens.stop();
  }

  #authorizerOf(token: Secret, resolved: ResolvedToken | null): Authorizer {
    // As in Consul, an agent allows everything while its servers have ACLs disabled, so that ACLs can be enabled on agents first.
    if (resolved === null) return allowAll;
    let authorizer = this.#known.get(resolved);
    if (authorizer === undefined) {
      authorizer = this.#authorizers.create(resolved, createPermissionRecorder(token, resolved, this.#deps, this.#stopped.signal));
      this.#known.set(resolved, authorizer);
    }
    return authorizer;
  }
}
