import type { EffectiveService, TokenPermissions } from '@lictor/api/internal';
import type { Clock } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { mergeServiceConfig, unobserved, upstreamKey } from '@lictor/mesh/internal';
import type { NodeService, ResolvedServiceConfig, Secret } from '@lictor/protocol/internal';
import type { AgentTokenStore } from '../acl/index.ts';
import { type Cache, watchReads } from '../cache/index.ts';
import type { LocalState } from '../local/state.ts';
import { hashService } from './service-hash.ts';

export interface EffectiveDeps {
  readonly state: LocalState;
  readonly cache: Pick<Cache, 'get' | 'listen'>;
  readonly permissions: TokenPermissions | undefined;
  readonly tokens: Pick<AgentTokenStore, 'forAgent'>;
  readonly clock: Clock;
  readonly config: () => RuntimeConfig;
}

/** Merges the central configuration into services. Values of the registration take precedence. */
export class EffectiveServices {
  readonly #deps: EffectiveDeps;
  /**
   * Merged services by the registration's object, which changes with each registration, and by the configuration's object, which the cache
   * keeps while it is unchanged.
   */
  readonly #merged = new WeakMap<
    NodeService,
    { readonly resolved: ResolvedServiceConfig | undefined; readonly effective: EffectiveService }
  >();

  constructor(deps: EffectiveDeps) {
    this.#deps = deps;
  }

  async get(id: string, token: Secret): Promise<EffectiveService | undefined> {
    const { state, cache } = this.#deps;
    const service = state.liveServices.get(id);
    if (service === undefined || !this.#usesCentral(service)) return service && this.#combine(service, undefined);
    const { value } = await cache.get('ConfigEntry.ResolveServiceConfig', centralConfigRequest(service), {
      token: this.#tokenFor(service, token),
    });
    // The service may have changed or been removed during the call.
    return state.liveServices.get(id) === service ? this.#combine(service, value) : this.get(id, token);
  }

  /** Waits until the service has another hash, at most for `waitMs` and until `signal` aborts, and returns the present service. */
  async waitForChange(
    id: string,
    hash: string,
    waitMs: number,
    token: Secret,
    signal?: AbortSignal,
  ): Promise<EffectiveService | undefined> {
    const { clock, state, cache } = this.#deps;
    const present = state.liveServices.get(id);
    if (present === undefined) return undefined;
    const options = { token: this.#tokenFor(present, token) };
    const ended = new AbortController();
    const end = (): void => ended.abort();
    const check = watchReads(cache, ended.signal, (read) => {
      const service = state.liveServices.get(id);
      if (service === undefined) return end();
      let resolved: ResolvedServiceConfig | undefined;
      if (this.#usesCentral(service)) {
        const { value, error } = read('ConfigEntry.ResolveServiceConfig', centralConfigRequest(service), options);
        // Without an answer the wait goes on. After an error without a value, `get` reports the error.
        if (value === undefined) return error === undefined ? undefined : end();
        resolved = value;
      }
      if (this.#combine(service, resolved).contentHash !== hash) end();
    });
    const unsubscribe = state.onService(id, check);
    const timer = clock.setTimer(Math.max(0, waitMs), end);
    signal?.addEventListener('abort', end, { once: true });
    if (signal?.aborted) end();
    if (!ended.signal.aborted) await new Promise((resolve) => ended.signal.addEventListener('abort', resolve, { once: true }));
    timer.cancel();
    unsubscribe();
    signal?.removeEventListener('abort', end);
    return this.get(id, token);
  }

  /**
   * Chooses the token that reads the central configuration. Consul uses the registration's token, or else the agent's. Here the caller's
   * token is preferred when it has the permission, so that a proxy keeps its configuration after the token that registered it has expired.
   */
  #tokenFor(service: NodeService, caller: Secret): Secret {
    const { permissions, state, tokens } = this.#deps;
    const authorizer = permissions?.peek(caller);
    if (authorizer === undefined || unobserved(authorizer).allows('service', centralConfigRequest(service).service, 'read')) return caller;
    const registered = state.services.get(service.ID)?.token;
    return registered === undefined || registered.isEmpty ? tokens.forAgent() : registered;
  }

  #usesCentral({ Kind }: NodeService): boolean {
    return Kind !== '' && this.#deps.config().enableCentralServiceConfig;
  }

  #combine(service: NodeService, resolved: ResolvedServiceConfig | undefined): EffectiveService {
    const known = this.#merged.get(service);
    if (known !== undefined && known.resolved === resolved) return known.effective;
    const merged = resolved === undefined ? service : mergeServiceConfig(service, resolved);
    const effective = { service: merged, contentHash: hashService(merged) };
    this.#merged.set(service, { resolved, effective });
    return effective;
  }
}

export function centralConfigRequest(service: NodeService): { readonly service: string; readonly upstreams: readonly string[] } {
  const upstreams = service.Proxy.Upstreams.filter((entry) => entry.DestinationType !== 'prepared_query' && entry.DestinationName !== '*');
  return {
    service: service.Proxy.DestinationServiceName === '' ? service.Service : service.Proxy.DestinationServiceName,
    upstreams: [...new Set(upstreams.map((entry) => upstreamKey(entry.DestinationName, entry.DestinationPeer)))].sort(),
  };
}
