import { canonicalJson, type Clock, sameValue } from '@lictor/base';
import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { ANONYMOUS_SECRET_ID, LictorError, type QueryOptions, type ReadReply, type Secret } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import type { StateReader } from '../state/types.ts';
import { sharedAuthorizer } from './catalog-reader.ts';
import { enforceAclRule, type Method, type Read } from './method.ts';
import { ReadValidity, type ReadValidityDeps } from './read-validity.ts';
import { type Evaluate, type Evaluation, SharedQueries, type SharedQuery } from './shared-queries.ts';
import { DeferredAnswer } from './sliced-reads.ts';
import { StateSubscription, type SubscriptionSource } from './state-subscription.ts';
import { type IndexedAuthorizer, resolveAuthorizer, TokenWatches } from './tokens.ts';
import type { ReadContext } from './types.ts';

export interface StateReadsDeps extends ReadValidityDeps {
  readonly clock: Clock;
}

/** One call of a read. */
export interface ReadCall {
  readonly method: Method;
  readonly read: Read;
  readonly request: unknown;
  /** Undefined for methods that are open to every caller. */
  readonly token: Secret | undefined;
  readonly query: QueryOptions;
  readonly signal: AbortSignal | undefined;
  readonly wantsValidity: boolean;
  readonly wantsUpdates: boolean;
}

/** A read without what belongs to one call of it. */
type RepeatedRead = Pick<ReadCall, 'method' | 'read' | 'request' | 'token'>;

interface SubscribedRead extends RepeatedRead {
  /** The permissions with which the read was last made, and its query for them. */
  permissions: object | undefined;
  shared: SharedQuery | undefined;
}

/** The reply to a read. It is a promise only for sliced reads. */
type PendingReply = ReadReply<unknown> | Promise<ReadReply<unknown>>;

const DEFAULT_QUERY: QueryOptions = {};
const OPEN: IndexedAuthorizer = { authorizer: allowAll, index: 0 };

/**
 * Answers the reads that are pure functions of the state, blocking or not.
 *
 * 1. The caller's token is resolved with the state that the answer shows, also at the end of a long wait.
 * 2. Callers with equal permissions share the answer to the same request. No caller gets an answer that was filtered for other permissions.
 * 3. The index of an answer covers the caller's permissions, too: a client that asks again learns of permissions that changed in between.
 *    Methods with `hasRowIndex` are the exception.
 * 4. A blocked caller is woken by a change of its permissions only when that changes its answer, or when the read is a sliced one.
 */
export class StateReads {
  readonly #datacenter: string;
  readonly #deps: StateReadsDeps;
  readonly #queries: SharedQueries;
  readonly #watches: TokenWatches;
  readonly #subscriptions: SubscriptionSource<SubscribedRead>;
  readonly #permissionIds = new WeakMap<object, number>();
  #nextPermissionId = 1;
  #compared: { readonly before: Evaluation; readonly now: Evaluation; readonly isSame: boolean } | undefined;

  constructor(datacenter: string, deps: StateReadsDeps) {
    this.#datacenter = datacenter;
    this.#deps = deps;
    this.#queries = new SharedQueries(deps.store, deps.clock);
    this.#watches = new TokenWatches(deps.store, deps.tokens, (watch) => this.#queries.endWaitsOf(watch));
    this.#subscriptions = {
      queries: this.#queries,
      open: (call) => this.#reopen(call),
      watchToken: ({ token }) => token && this.#watches.join(token),
      replyAfter: (...change) => this.#replyAfter(...change),
      measure: () => this.#measure(),
    };
  }

  /** Answers at once. */
  answer(call: ReadCall): PendingReply {
    const resolved = this.#resolve(call);
    const evaluation = call.method.rules.isLookup === true ? this.#lookUp(call, resolved) : this.#evaluate(call, resolved);
    const reply = this.#reply(call, evaluation, resolved.index);
    // A sliced read answers later, when the state may have changed.
    if (!call.wantsValidity || evaluation.dependencies === undefined || reply instanceof Promise) return reply;
    const basis = { dependencies: evaluation.dependencies, token: call.token, query: call.query, knownLeader: reply.meta.knownLeader };
    return { ...reply, validity: new ReadValidity(basis, this.#deps) };
  }

  /** Answers at once, with `updates`. Returns undefined for a sliced read, and for one that asks for another consistency than the default. */
  subscribe(call: ReadCall): ReadReply<unknown> | undefined {
    const { method, read, request, token, query } = call;
    if ((query.consistency ?? 'default') !== 'default') return undefined;
    const { consensus, store } = this.#deps;
    const resolved = this.#resolve(call);
    const subscribed: SubscribedRead = { method, read, request, token, permissions: undefined, shared: undefined };
    const shared = this.#open(subscribed, resolved);
    if (shared.evaluation.value instanceof DeferredAnswer) return undefined;
    // Another server may have given a higher index to the same answer. One that this state has not reached is from another cluster.
    const { minIndex = 0 } = query;
    const index = Math.max(shared.evaluation.index, resolved.index, minIndex <= store.appliedIndex ? minIndex : 0);
    const updates = new StateSubscription(this.#subscriptions, subscribed, shared, index);
    return { ...stateReplyOf({ ...shared.evaluation, index }, call, consensus), updates };
  }

  /** Answers when the index exceeds `minIndex`, when changed permissions change the answer, or at the end of the wait time. */
  async block(call: ReadCall, minIndex: number): Promise<ReadReply<unknown>> {
    const { clock, gate, tokens } = this.#deps;
    const { token, query, signal } = call;
    const isStale = query.consistency === 'stale';
    const endMs = clock.monotonic() + gate.waitMs(query.maxWaitMs);
    // The last answer of this wait, after a change of the token has interrupted it. The caller is woken only if the new answer differs.
    let known: Evaluation | undefined;
    for (;;) {
      const resolved = this.#resolve(call);
      if (known !== undefined) {
        const now = this.#evaluate(call, resolved);
        if (!this.#isSame(known, now)) return this.#replyWithPresentState(call, now);
      } else if (resolved.index > minIndex) {
        return this.#reply(call, this.#evaluate(call, resolved), resolved.index);
      }
      const watch = token === undefined ? undefined : this.#watches.join(token);
      const options = { minIndex, waitMs: endMs - clock.monotonic(), signal, watch, lowestIndex: resolved.index, isStale };
      let evaluation: Evaluation;
      try {
        const waiting = this.#queries.block(this.#keyOf(call, resolved), this.#evaluation(call, resolved), options);
        this.#measure();
        evaluation = await waiting;
      } finally {
        watch?.leave();
        this.#measure();
      }
      // Leadership may have been lost during the wait.
      if (!isStale && !gate.isOpen(query)) await gate.confirm(query);
      const preparing = token === undefined ? undefined : tokens.prepare?.(token, signal);
      if (preparing !== undefined) await preparing;
      if (watch?.hasChanged !== true || evaluation.index > minIndex || clock.monotonic() >= endMs) {
        return this.#replyWithCurrentPermissions(call, evaluation, resolved);
      }
      known = evaluation;
    }
  }

  /** Fails the calls that are blocked now. */
  interrupt(error: LictorError): void {
    this.#queries.interrupt(error);
  }

  /** Fails the blocked calls that need a leader, and ends all subscriptions. */
  interruptUnlessStale(error: LictorError): void {
    this.#queries.interruptUnlessStale(error);
  }

  /** Fails all blocked calls and every later one. */
  close(error: LictorError): void {
    this.#queries.close(error);
  }

  #reopen(call: SubscribedRead): SharedQuery {
    const preparing = call.token && this.#deps.tokens.prepare?.(call.token, undefined)?.catch(() => undefined);
    if (preparing !== undefined) throw new LictorError('unavailable', 'the token has to be fetched again');
    return this.#open(call, this.#resolve(call));
  }

  #open(call: SubscribedRead, resolved: IndexedAuthorizer): SharedQuery {
    const permissions = permissionsOf(call, resolved);
    // Subscriptions have their own queries, because their pauses must not delay blocking queries.
    const key = (permissions === call.permissions ? call.shared?.key : undefined) ?? `updates ${this.#keyOf(call, resolved)}`;
    call.permissions = permissions;
    return (call.shared = this.#queries.open(key, this.#evaluation(call, resolved)));
  }

  #replyAfter({ method, token }: RepeatedRead, before: Evaluation, lastIndex: number, now: Evaluation): ReadReply<unknown> | undefined {
    const { consensus, store } = this.#deps;
    const isNewer = now.index > lastIndex;
    if (!isNewer && (now === before || this.#isSame(before, now))) return undefined;
    // An answer that has changed without a newer row has changed with the token's permissions.
    const evaluation = isNewer || method.rules.hasRowIndex === true ? now : { ...now, index: store.appliedIndex };
    return stateReplyOf(evaluation, { token, query: DEFAULT_QUERY }, consensus);
  }

  /** Replies with the evaluation if the caller's permissions are still those that it was filtered for, and otherwise evaluates again. */
  #replyWithCurrentPermissions(call: ReadCall, evaluation: Evaluation, resolved: IndexedAuthorizer): PendingReply {
    const current = this.#resolve(call);
    if (permissionsOf(call, current) === permissionsOf(call, resolved)) return this.#reply(call, evaluation, resolved.index);
    return this.#replyWithPresentState(call, this.#evaluate(call, current));
  }

  /** The answer shows the present state, so its index cannot be lower than one that the caller knows, unless it has to be that of a row. */
  #replyWithPresentState(call: ReadCall, evaluation: Evaluation): PendingReply {
    return this.#reply(call, evaluation, call.method.rules.hasRowIndex === true ? 0 : this.#deps.store.appliedIndex);
  }

  #resolve({ method, request, token }: RepeatedRead): IndexedAuthorizer {
    const { store, tokens } = this.#deps;
    const resolved = token === undefined ? OPEN : resolveAuthorizer(token, tokens, store);
    return {
      authorizer: sharedAuthorizer(method.name, request, resolved.authorizer),
      index: method.rules.hasRowIndex === true ? 0 : resolved.index,
    };
  }

  /** Evaluates without the cache of shared queries, for reads that cost less to evaluate than to find there. */
  #lookUp(call: ReadCall, { authorizer }: IndexedAuthorizer): Evaluation {
    const { store } = this.#deps;
    if (!call.wantsValidity) return evaluate(call, store.plainReader(), authorizer, this.#datacenter);
    const reader = store.reader();
    const evaluation = evaluate(call, reader, authorizer, this.#datacenter);
    // The index of a missing row is that of its table, which rises with changes that the lookup does not depend on.
    return evaluation.value === null ? evaluation : { ...evaluation, dependencies: reader.dependencies() };
  }

  #evaluate(call: ReadCall, resolved: IndexedAuthorizer): Evaluation {
    return this.#queries.read(this.#keyOf(call, resolved), this.#evaluation(call, resolved));
  }

  /**
   * Returns the evaluation function of a call. It does not refer to the call itself, so a cached answer retains neither the caller's signal
   * nor its token.
   */
  #evaluation({ method, read, request }: RepeatedRead, { authorizer }: IndexedAuthorizer): Evaluate {
    return (reader, last) => {
      this.#deps.metrics.incrCounter('rpc.query_evaluated');
      const { index, value, resultsFilteredByAcls } = evaluate({ method, read, request }, reader, authorizer, this.#datacenter);
      const isUnchanged = method.rules.reusesEqualValue === true && sameValue(value, last?.value);
      return { index, value: isUnchanged ? last?.value : value, resultsFilteredByAcls, dependencies: reader.dependencies() };
    };
  }

  #keyOf(call: RepeatedRead, resolved: IndexedAuthorizer): string {
    const permissions = permissionsOf(call, resolved);
    let id = this.#permissionIds.get(permissions);
    if (id === undefined) this.#permissionIds.set(permissions, (id = this.#nextPermissionId++));
    return `${call.method.name} ${id} ${canonicalJson(call.request)}`;
  }

  #reply(call: ReadCall, evaluation: Evaluation, lowestIndex: number): PendingReply {
    const { index, value } = evaluation;
    if (value instanceof DeferredAnswer)
      return value.get(call.signal).then((computed) => this.#reply(call, { index, ...computed }, lowestIndex));
    return stateReplyOf(index >= lowestIndex ? evaluation : { ...evaluation, index: lowestIndex }, call, this.#deps.consensus);
  }

  /** Whether two evaluations give the same answer. Many callers compare the same pair, so the last result is remembered. */
  #isSame(before: Evaluation, now: Evaluation): boolean {
    if (now.value instanceof DeferredAnswer) return before.value === now.value;
    if (this.#compared?.before !== before || this.#compared.now !== now) {
      const isSame = before.resultsFilteredByAcls === now.resultsFilteredByAcls && sameValue(before.value, now.value);
      this.#compared = { before, now, isSame };
    }
    return this.#compared.isSame;
  }

  #measure(): void {
    this.#deps.metrics.setGauge('rpc.queries_blocking', this.#queries.blocked);
  }
}

/** A follower gives an answer that is not stale only in step with the leader, so it reports no time since their last contact. */
function stateReplyOf(evaluation: Evaluation, call: Pick<ReadCall, 'query' | 'token'>, consensus: Consensus): ReadReply<unknown> {
  return replyOf(evaluation, call, consensus, call.query.consistency === 'stale' ? consensus.lastContactMs : 0);
}

/** Adds the metadata of a read to its answer. */
export function replyOf(
  evaluation: Evaluation,
  { query, token }: Pick<ReadCall, 'query' | 'token'>,
  consensus: Consensus,
  lastContactMs = consensus.lastContactMs,
): ReadReply<unknown> {
  const meta = {
    index: evaluation.index,
    knownLeader: consensus.leaderAddress !== '',
    lastContactMs,
    consistency: query.consistency ?? 'default',
    // A caller without a token is not told that results were filtered.
    resultsFilteredByAcls: evaluation.resultsFilteredByAcls && token?.isEmpty === false && token.reveal() !== ANONYMOUS_SECRET_ID,
  };
  return { meta, value: evaluation.value };
}

/** Returns the object that identifies the caller's permissions. Calls with the same object and the same request may share an answer. */
function permissionsOf({ method }: RepeatedRead, { authorizer }: IndexedAuthorizer): object {
  return method.rules.isPerToken === true ? authorizer : (authorizer.permissions ?? authorizer);
}

function evaluate(
  { method, read, request }: Pick<ReadCall, 'method' | 'read' | 'request'>,
  reader: StateReader,
  authorizer: Authorizer,
  datacenter: string,
): Evaluation {
  const context = new QueryContext(authorizer, datacenter);
  enforceAclRule(method.rules.acl, request, context);
  const value = read(reader, request, context);
  return { index: reader.resultIndex(), value, resultsFilteredByAcls: context.isFiltered };
}

class QueryContext implements ReadContext {
  readonly authorizer: Authorizer;
  readonly datacenter: string;
  isFiltered = false;

  constructor(authorizer: Authorizer, datacenter: string) {
    this.authorizer = authorizer;
    this.datacenter = datacenter;
  }

  noteFiltered(): void {
    this.isFiltered = true;
  }
}
