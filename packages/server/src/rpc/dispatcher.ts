import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import { aclsDisabled, allowAll, type Authorizer } from '@lictor/mesh/internal';
import {
  assert,
  type CallOptions,
  LictorError,
  NO_TOKEN,
  type QueryOptions,
  type ReadReply,
  rejected,
  type RpcMethod,
  type RpcReply,
  type RpcRequest,
  type Secret,
  type ServerRpc,
  UnknownMethodError,
  type WaitLimits,
} from '@lictor/protocol/internal';
import { logFailed, noLeader } from '../consensus/errors.ts';
import type { Applied } from '../consensus/types.ts';
import { hasFeature } from '../fsm/features.ts';
import type { StateReader } from '../state/types.ts';
import { ConsistencyGate, type ConsistencyGateDeps } from './consistency.ts';
import { LagWatch } from './lag-watch.ts';
import { type AsyncRead, collectMethods, enforceAclRule, type Method, requireWellFormed, type Write } from './method.ts';
import { type ReadCall, replyOf, StateReads } from './state-reads.ts';
import { resolveAuthorizer, type TokenResolver } from './tokens.ts';
import type { AsyncReadContext, EndpointTable } from './types.ts';

export interface DispatcherConfig extends WaitLimits {
  readonly datacenter: string;
  readonly hasAcls?: boolean;
}

export interface DispatcherDeps extends ConsistencyGateDeps {
  readonly logger: Logger;
  readonly tokens: TokenResolver;
}

const NO_OPTIONS: CallOptions = {};
const NO_QUERY: QueryOptions = {};

/** Serves RPC calls from the endpoint table, in the same process. `METHODS` of the protocol says who may call what. */
export class Dispatcher implements ServerRpc {
  readonly #config: DispatcherConfig;
  readonly #deps: DispatcherDeps;
  readonly #methods: ReadonlyMap<string, Method>;
  /** The gate of the reads that are functions of the state. */
  readonly #stateGate: ConsistencyGate;
  /** The gate of all other calls, which may need what only the leader has in memory. */
  readonly #gate: ConsistencyGate;
  readonly #stateReads: StateReads;
  readonly #lagWatch: LagWatch;

  constructor(config: DispatcherConfig, endpoints: EndpointTable, deps: DispatcherDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#methods = collectMethods(endpoints);
    this.#stateGate = new ConsistencyGate(config, deps);
    this.#gate = new ConsistencyGate(config, { ...deps, readIndex: undefined });
    this.#stateReads = new StateReads(config.datacenter, { ...deps, gate: this.#stateGate });
    this.#lagWatch = new LagWatch(deps, () => this.#stateReads.interruptUnlessStale(noLeader()));
    deps.consensus.onLeaderChange(() => {
      if (!deps.consensus.isOutdated) return;
      // Blocked queries would wait for changes that no longer arrive.
      const error = logFailed(deps.consensus.logFault);
      this.#stateReads.interrupt(error);
      for (const gate of [this.#gate, this.#stateGate]) gate.close(error);
    });
  }

  /** Whether this server is a follower that can answer the call with the default consistency. */
  readsAsFollower(name: string, { query }: CallOptions): boolean {
    const method = this.#methods.get(name);
    const isStateRead = method?.endpoint.kind === 'read' && method.rules.runsOn === 'consistent-read';
    return isStateRead && (query?.consistency ?? 'default') === 'default' && this.#deps.readIndex?.isUsable === true;
  }

  call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions = NO_OPTIONS): Promise<RpcReply<M>> {
    try {
      return this.#call(method, request, options) as Promise<RpcReply<M>>;
    } catch (thrown) {
      return Promise.reject(this.#fault(method, thrown));
    }
  }

  /** Fails all waiting calls with `error`. */
  close(error: LictorError): void {
    this.#lagWatch.stop();
    this.#stateReads.close(error);
    for (const gate of [this.#gate, this.#stateGate]) gate.close(error);
  }

  #call(name: string, request: unknown, options: CallOptions): Promise<unknown> {
    const { datacenter, token = NO_TOKEN, query = NO_QUERY, signal } = options;
    if (datacenter !== undefined && datacenter !== '' && datacenter !== this.#config.datacenter) {
      throw new LictorError('no-path-to-datacenter', 'No path to datacenter');
    }
    if (this.#config.hasAcls !== true && needsAcls(name)) throw aclsDisabled();
    const method = this.#methods.get(name);
    if (method === undefined) throw new UnknownMethodError(name);
    requireWellFormed(method, request);
    const { consensus } = this.#deps;
    if (consensus.isOutdated && method.rules.runsOn !== 'any-server') throw logFailed(consensus.logFault);
    // Methods that are open to every caller do not look at the token, which need not exist.
    const caller = method.rules.acl.kind === 'open' ? undefined : token;
    const { endpoint } = method;
    switch (endpoint.kind) {
      case 'read':
        return this.#read({
          method,
          read: endpoint.run,
          request,
          token: caller,
          query,
          signal,
          wantsValidity: options.wantsValidity === true,
          wantsUpdates: options.wantsUpdates === true,
        });
      case 'async-read':
        return this.#readAsync(method, endpoint.run, request, caller, options);
      case 'write':
        return this.#write(method, endpoint.run, request, caller, options);
    }
  }

  #read(call: ReadCall): Promise<unknown> {
    this.#deps.metrics.incrCounter('rpc.query');
    const preparing = this.#admit(this.#stateGate, call.query, call.token, call.signal);
    const answer = preparing === undefined ? this.#answer(call) : preparing.then(() => this.#answer(call));
    // Only a read that waits can reject. Any other has already thrown, so it needs no handler.
    const isWaiting = preparing !== undefined || (call.query.minIndex ?? 0) > 0;
    return isWaiting ? answer.catch((thrown: unknown) => Promise.reject(this.#fault(call.method.name, thrown))) : answer;
  }

  /**
   * Waits until this server may answer the read and can resolve the caller's token. Returns undefined when there is nothing to wait for.
   */
  #admit(
    gate: ConsistencyGate,
    query: QueryOptions,
    token: Secret | undefined,
    signal: AbortSignal | undefined,
  ): Promise<void> | undefined {
    if (!gate.isOpen(query)) return gate.wait(query, signal).then(() => this.#prepare(gate, query, token, signal));
    return this.#prepare(gate, query, token, signal);
  }

  #prepare(
    gate: ConsistencyGate,
    query: QueryOptions,
    token: Secret | undefined,
    signal: AbortSignal | undefined,
  ): Promise<void> | undefined {
    const preparing = token === undefined ? undefined : this.#deps.tokens.prepare?.(token, signal);
    // Leadership may have been lost while another server was asked for the token.
    return preparing?.then(() => gate.confirm(query));
  }

  #answer(call: ReadCall): Promise<unknown> {
    const subscribed = call.wantsUpdates ? this.#stateReads.subscribe(call) : undefined;
    if (subscribed !== undefined) return Promise.resolve(subscribed);
    const minIndex = call.query.minIndex ?? 0;
    return minIndex > 0 ? this.#stateReads.block(call, minIndex) : Promise.resolve(this.#stateReads.answer(call));
  }

  async #readAsync(
    method: Method,
    read: AsyncRead,
    request: unknown,
    token: Secret | undefined,
    options: CallOptions,
  ): Promise<ReadReply<unknown>> {
    const { query = NO_QUERY, signal } = options;
    try {
      if (method.rules.runsOn !== 'any-server') await this.#admit(this.#gate, query, token, signal);
      const context = this.#authorize(method, request, token, options);
      const { index, value } = await read(request, context);
      return replyOf({ index, value, resultsFilteredByAcls: context.isFiltered }, { query, token }, this.#deps.consensus);
    } catch (thrown) {
      throw this.#fault(method.name, thrown);
    }
  }

  async #write(method: Method, write: Write, request: unknown, token: Secret | undefined, options: CallOptions): Promise<unknown> {
    const { metrics, store, tokens } = this.#deps;
    metrics.incrCounter('rpc.request');
    try {
      if (!this.#deps.consensus.mayAnswerReads) await this.#gate.confirmLeadership();
      if (needsAcls(method.name) && !hasFeature(store.plainReader(), 'acls')) {
        throw rejected('ACLs can be written once all servers run a version that has them');
      }
      const preparing = token === undefined ? undefined : tokens.prepare?.(token, options.signal);
      if (preparing !== undefined) {
        await preparing;
        await this.#gate.confirmLeadership();
      }
      return await write(request, this.#authorize(method, request, token, options));
    } catch (thrown) {
      throw this.#fault(method.name, thrown);
    }
  }

  /** Enforces the method's ACL rule, and returns the context for its endpoint. @throws LictorError `permission-denied` */
  #authorize(method: Method, request: unknown, token: Secret | undefined, options: CallOptions): CallContext {
    const context = new CallContext(this.#config.datacenter, token, options, this.#deps);
    enforceAclRule(method.rules.acl, request, context);
    return context;
  }

  #fault(method: string, thrown: unknown): LictorError {
    const error = LictorError.from(thrown);
    if (error.code !== 'cancelled') this.#deps.metrics.incrCounter('rpc.request_error');
    if (error.code === 'internal') this.#deps.logger.error('RPC failed', { method, error: thrown });
    return error;
  }
}

/**
 * Whether the method is refused while ACLs are disabled. `ACL.ResolveToken` is exempt, because agents learn from its answer that they are.
 */
function needsAcls(method: string): boolean {
  return method.startsWith('ACL.') && method !== 'ACL.ResolveToken';
}

/** The context of one write or asynchronous read. */
class CallContext implements AsyncReadContext {
  readonly datacenter: string;
  readonly options: CallOptions;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  isFiltered = false;
  #hasAsked = false;
  readonly #token: Secret | undefined;
  readonly #deps: DispatcherDeps;

  /** @param token undefined for methods that need none */
  constructor(datacenter: string, token: Secret | undefined, options: CallOptions, deps: DispatcherDeps) {
    this.datacenter = datacenter;
    this.options = options;
    this.clock = deps.clock;
    this.random = deps.random;
    this.logger = deps.logger;
    this.metrics = deps.metrics;
    this.#token = token;
    this.#deps = deps;
  }

  get authorizer(): Authorizer {
    this.#hasAsked = true;
    return this.#token === undefined ? allowAll : this.#resolve(this.#token);
  }

  async authorizerOf(token: Secret): Promise<Authorizer> {
    await this.#deps.tokens.prepare?.(token, this.options.signal);
    return this.#resolve(token);
  }

  noteFiltered(): void {
    this.isFiltered = true;
  }

  reader(): StateReader {
    return this.#deps.store.snapshot().reader();
  }

  propose<Result>(type: string, body: unknown): Promise<Applied<Result>> {
    assert(this.#hasAsked || this.#token === undefined, 'a change was proposed before anything had asked what the caller may do');
    const { consensus, clock } = this.#deps;
    return consensus.propose({ type, version: 1, timeMs: clock.now(), body });
  }

  #resolve(token: Secret): Authorizer {
    const { tokens, store } = this.#deps;
    return resolveAuthorizer(token, tokens, store).authorizer;
  }
}
