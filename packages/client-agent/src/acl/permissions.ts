import type { TokenPermissions } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { type Authorizer, Authorizers, formatRule, TokenCache, type TokenCacheDeps } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol/internal';
import type { AgentTokenStore } from './agent-tokens.ts';

/** Resolves tokens to permissions: the recovery token locally, because only this agent knows it, and all others through the servers. */
export class AgentPermissions implements TokenPermissions {
  readonly #own: AgentTokenStore;
  readonly #cache: TokenCache;
  readonly #recovery: Authorizer;

  constructor({ aclOptions, aclDefaultPolicy, datacenter, nodeName }: RuntimeConfig, own: AgentTokenStore, deps: TokenCacheDeps) {
    this.#own = own;
    this.#cache = new TokenCache({ ...aclOptions, defaultPolicy: aclDefaultPolicy, datacenter }, deps);
    this.#recovery = createRecoveryAuthorizer(nodeName);
  }

  peek(token: Secret): Authorizer | undefined {
    return this.#isRecovery(token) ? this.#recovery : this.#cache.peek(token);
  }

  async resolve(token: Secret): Promise<Authorizer> {
    return this.peek(token) ?? this.#cache.confirm(token);
  }

  async confirm(token: Secret): Promise<Authorizer> {
    return this.#isRecovery(token) ? this.#recovery : this.#cache.confirm(token);
  }

  watch(token: Secret, listener: () => void): () => void {
    return this.#isRecovery(token) ? this.#own.onChange(listener) : this.#cache.watch(token, listener);
  }

  stop(): void {
    this.#cache.stop();
  }

  /** Compares in constant time, so that timing does not reveal the token. `timingSafeEqual` would need a new buffer for every request. */
  #isRecovery(token: Secret): boolean {
    const expected = this.#own.get('agentRecovery').reveal();
    const given = token.reveal();
    if (expected === '' || given.length !== expected.length) return false;
    let difference = 0;
    for (let at = 0; at < expected.length; at++) difference |= expected.charCodeAt(at) ^ given.charCodeAt(at);
    return difference === 0;
  }
}

/** As in Consul, the recovery token manages this agent and reads nodes, whatever the default policy is. */
function createRecoveryAuthorizer(nodeName: string): Authorizer {
  const rules = [
    formatRule({ resource: 'agent', name: nodeName, isPrefix: false, level: 'write' }),
    formatRule({ resource: 'node', name: '', isPrefix: true, level: 'read' }),
  ].join('\n');
  return new Authorizers({ defaultPolicy: 'deny', isLogOnly: false }).create({
    accessorId: `agent-recovery:${nodeName}`,
    expiresAtMs: 0,
    sources: [{ origin: 'acl.tokens.agent_recovery', rules }],
    isLearning: false,
    recordedSince: 0,
  });
}
