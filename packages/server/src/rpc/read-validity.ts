import type { Metrics } from '@lictor/base';
import type { QueryOptions, Secret, Validity } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import type { Stamp } from '../state/change-clock.ts';
import type { StateStore } from '../state/store.ts';
import type { Dependencies } from '../state/types.ts';
import type { ConsistencyGate } from './consistency.ts';
import { type IndexedAuthorizer, resolveAuthorizer, type TokenResolver } from './tokens.ts';

/** What an answer depends on. */
export interface ValidityInputs {
  readonly dependencies: Dependencies;
  /** Undefined for methods that are open to every caller. */
  readonly token: Secret | undefined;
  readonly query: QueryOptions;
  readonly knownLeader: boolean;
}

export interface ReadValidityDeps {
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
  readonly tokens: TokenResolver;
  readonly gate: ConsistencyGate;
}

/**
 * The validity of an answer that was evaluated in the same turn. It repeats every check of the read, and replaces only the evaluation by
 * a look at the change clock. A consistent read passes only in `confirm`, because each one needs a quorum, and so does a default read on
 * a follower, which needs the leader's index.
 */
export class ReadValidity implements Validity {
  readonly #deps: ReadValidityDeps;
  readonly #stamp: Stamp;
  readonly #token: Secret | undefined;
  readonly #permissions: IndexedAuthorizer | undefined;
  readonly #query: QueryOptions;
  readonly #knownLeader: boolean;

  constructor({ dependencies, token, query, knownLeader }: ValidityInputs, deps: ReadValidityDeps) {
    this.#deps = deps;
    this.#stamp = deps.store.changeClock.stamp(dependencies);
    this.#token = token;
    this.#permissions = token && resolveAuthorizer(token, deps.tokens, deps.store);
    this.#query = query;
    this.#knownLeader = knownLeader;
  }

  get needsConfirmation(): boolean {
    return this.#query.consistency !== 'stale' && !this.#deps.gate.isOpen(this.#query);
  }

  holds(isCounted = true): boolean {
    const { gate } = this.#deps;
    if (!gate.isOpen(this.#query)) return false;
    return this.#isUnchanged(isCounted);
  }

  async confirm(): Promise<boolean> {
    // The read that replaces an outdated answer asks a quorum too, so this one does not.
    if (!this.#deps.store.changeClock.isCurrent(this.#stamp)) return false;
    try {
      await this.#deps.gate.confirm(this.#query);
    } catch {
      // The read that replaces the answer finds the next leader, or reports that there is none.
      return false;
    }
    return this.#isUnchanged(true);
  }

  lastContactMs(): number {
    return this.#query.consistency === 'stale' ? this.#deps.consensus.lastContactMs : 0;
  }

  #isUnchanged(isCounted: boolean): boolean {
    const { consensus, metrics, store } = this.#deps;
    if (!store.changeClock.isCurrent(this.#stamp)) return false;
    // A follower that is catching up forwards its stale reads.
    if (consensus.isCatchingUp) return false;
    if (this.#knownLeader !== (consensus.leaderAddress !== '')) return false;
    if (this.#token !== undefined && !this.#hasSamePermissions(this.#token)) return false;
    if (isCounted) metrics.incrCounter('rpc.query');
    return true;
  }

  #hasSamePermissions(token: Secret): boolean {
    const { store, tokens } = this.#deps;
    // Errors are left to the read that replaces the answer, which meets them too and reports them.
    const preparing = tokens.prepare?.(token, undefined)?.catch(() => undefined);
    if (preparing !== undefined) return false;
    try {
      const { authorizer, index } = resolveAuthorizer(token, tokens, store);
      return authorizer === this.#permissions?.authorizer && index === this.#permissions.index;
    } catch {
      return false;
    }
  }
}
