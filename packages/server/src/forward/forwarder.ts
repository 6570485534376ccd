import type { Logger } from '@lictor/base';
import { isTokenNotFound } from '@lictor/mesh/internal';
import {
  type CallOptions,
  isRetryLater,
  LictorError,
  mayRepeat,
  METHODS,
  pauseAfterRefusalsMs,
  pauseBeforeRetry,
  RetryBudget,
  type RetryBudgetOptions,
  type RpcMethod,
  type RpcReply,
  type RpcRequest,
  rulesOf,
  type ServerRpc,
} from '@lictor/protocol/internal';
import { logFailed, noLeader } from '../consensus/errors.ts';
import { isRecentEnough } from '../consensus/types.ts';
import { CatchUpReads, type CatchUpReadsDeps, type StaleRead } from './catch-up-reads.ts';
import type { DatacenterCalls } from './datacenters.ts';

/** Calls to another server. */
export interface RemoteCalls {
  /**
   * @throws LictorError the other server's error; `unavailable`: the call did not reach it; `outcome-unknown`: the connection was lost after
   * the call was sent
   */
  call(address: string, method: string, request: unknown, options: CallOptions): Promise<unknown>;
}

export interface ForwarderConfig extends RetryBudgetOptions {
  readonly datacenter: string;
  readonly nodeId: string;
}

export interface ForwarderDeps extends CatchUpReadsDeps {
  readonly logger: Logger;
  readonly local: ServerRpc;
  /** Whether `local` can answer a call although this server does not lead. Default: never. */
  readonly readsAsFollower?: (method: string, options: CallOptions) => boolean;
  readonly remote: RemoteCalls;
  readonly datacenters: Pick<DatacenterCalls, 'call'>;
  /** The addresses of the other living servers, for the time in which a failed log keeps this one from knowing the leader. */
  readonly otherAddresses?: () => readonly string[];
}

/** Mean pause between two attempts. A change of the leader ends it early. */
const RETRY_MS = 50;
const NO_OPTIONS: CallOptions = {};

/**
 * Routes the calls of agents: to this server when it may answer, otherwise to the leader or to another datacenter. During an election a
 * call waits for the next leader for up to `rpc_hold_timeout`. A server whose log has failed passes its calls on, as a client agent does.
 */
export class Forwarder implements ServerRpc {
  readonly #config: ForwarderConfig;
  readonly #deps: ForwarderDeps;
  readonly #catchUp: CatchUpReads;
  /** The last server that has answered as the leader in `#askOthers`. */
  #likelyLeader = '';

  constructor(config: ForwarderConfig, deps: ForwarderDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#catchUp = new CatchUpReads(config, deps);
  }

  call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions = NO_OPTIONS): Promise<RpcReply<M>> {
    const { local, consensus } = this.#deps;
    // The local server refuses an unknown method.
    const rules = rulesOf(method);
    const isForeign = options.datacenter !== undefined && options.datacenter !== '' && options.datacenter !== this.#config.datacenter;
    if (rules !== undefined && isForeign) return this.#forwardToDatacenter(options.datacenter ?? '', method, request, options);
    if (rules !== undefined && consensus.isOutdated && options.query?.consistency === 'stale' && rules.runsOn !== 'leader') {
      return this.#readElsewhere(method, request, options);
    }
    if (rules === undefined || rules.runsOn === 'any-server') return local.call(method, request, options);
    if (rules.runsOn === 'consistent-read' && this.#isFreshEnough(options)) {
      return this.#catchUp.shouldForward ? this.#readWhileBehind(method, request, options) : this.#readStale(method, request, options);
    }
    if (!consensus.isLeader) return this.#forwardToLeader(method, request, options);
    // Leadership can be lost while the call is carried out.
    return local
      .call(method, request, options)
      .catch((thrown: unknown) =>
        isNoLeader(thrown) || this.#wasInterrupted(thrown)
          ? this.#forwardToLeader(method, request, options)
          : Promise.reject(thrown as Error),
      );
  }

  #readStale<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    return this.#deps.local.call(method, request, options).catch((thrown: unknown) => {
      if (this.#wasInterrupted(thrown)) return this.#readElsewhere(method, request, options);
      return this.#mayBeOutdated(thrown) ? this.#forwardToLeader(method, request, options) : Promise.reject(thrown as Error);
    });
  }

  /** Has another server answer a stale read, which needs no leader. */
  #readElsewhere<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    return this.#forward(method, request, options).catch((thrown: unknown) =>
      isTokenNotFound(thrown) ? this.#forwardToLeader(method, request, options) : Promise.reject(thrown as Error),
    );
  }

  /** Whether the log has failed while the call waited on this server. */
  #wasInterrupted(thrown: unknown): boolean {
    return this.#deps.consensus.isOutdated && LictorError.from(thrown).code === 'unavailable';
  }

  #readWhileBehind<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    const read: StaleRead = {
      atLeader: (address, attempt) => this.#deps.remote.call(address, method, request, attempt),
      here: (attempt) => this.#readStale(method, request, attempt),
    };
    return this.#catchUp.answer(read, options) as Promise<RpcReply<M>>;
  }

  #forwardToDatacenter<M extends RpcMethod>(
    datacenter: string,
    method: M,
    request: RpcRequest<M>,
    options: CallOptions,
  ): Promise<RpcReply<M>> {
    this.#deps.metrics.incrCounter('rpc.cross-dc');
    return this.#deps.datacenters.call(datacenter, method, request, withoutUpdates(options)) as Promise<RpcReply<M>>;
  }

  /** Whether this server's own state may answer a stale read. */
  #isFreshEnough({ query }: CallOptions): boolean {
    if (query?.consistency !== 'stale') return false;
    return isRecentEnough(this.#deps.consensus, query.maxStaleMs);
  }

  /**
   * Whether a denial may be caused by a token or policy that this follower has not applied yet, so that the leader should be asked. Without
   * a leader a missing permission is final, because stale reads have to work then. A missing token is never final on a follower.
   */
  #mayBeOutdated(thrown: unknown): boolean {
    const { consensus } = this.#deps;
    if (consensus.isLeader || LictorError.from(thrown).code !== 'permission-denied') return false;
    return consensus.leaderAddress !== '' || isTokenNotFound(thrown);
  }

  #forwardToLeader<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    return this.#forward(method, request, withoutStale(options));
  }

  async #forward<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    const { clock, random, consensus, metrics, logger, readsAsFollower } = this.#deps;
    const budget = new RetryBudget(clock, this.#config, options.query);
    let refusals = 0;
    for (;;) {
      let failure: LictorError | undefined;
      const attempt = budget.attempt(options);
      try {
        if (consensus.isLeader || readsAsFollower?.(method, options) === true) return await this.#deps.local.call(method, request, attempt);
        const { leaderAddress: address, leaderId } = consensus;
        // A server that has just won an election does not lead until it has applied the log: it must not call itself.
        if (address !== '' && leaderId !== this.#config.nodeId) {
          metrics.incrCounter('rpc.forward');
          return (await this.#deps.remote.call(address, method, request, withoutUpdates(attempt))) as RpcReply<M>;
        }
        if (consensus.logFault !== undefined || consensus.isOutdated)
          return await this.#askOthers(method, request, withoutUpdates(attempt));
      } catch (thrown) {
        failure = LictorError.from(thrown);
        if (!mayRepeat(failure, METHODS[method].isRepeatable)) throw failure;
      }
      const remainingMs = budget.remainingMs(failure);
      if (remainingMs === 0) {
        failure ??= noLeader();
        if (!isRetryLater(failure)) logger.warn('no leader found within rpc_hold_timeout', { method, error: failure.message });
        throw failure;
      }
      const onChange = consensus.onLeaderChange.bind(consensus);
      const meanMs = isRetryLater(failure) ? pauseAfterRefusalsMs(++refusals, this.#config.holdMs) : RETRY_MS;
      await pauseBeforeRetry(clock, random, { atMostMs: remainingMs, meanMs, onChange, signal: options.signal });
    }
  }

  /** Asks each other server once. Followers refuse what only the leader may answer, and do nothing for it. */
  async #askOthers<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    const { consensus, metrics, remote, otherAddresses } = this.#deps;
    const rank = (address: string): number => (address === this.#likelyLeader ? 0 : 1);
    for (const address of otherAddresses?.().toSorted((left, right) => rank(left) - rank(right)) ?? []) {
      try {
        metrics.incrCounter('rpc.forward');
        const reply = (await remote.call(address, method, request, options)) as RpcReply<M>;
        if (options.query?.consistency !== 'stale') this.#likelyLeader = address;
        return reply;
      } catch (thrown) {
        const failure = LictorError.from(thrown);
        // After a lost connection the caller's loop goes on, because it knows how long the query may still block.
        if (!mayRepeat(failure, false) || isRetryLater(failure)) throw failure;
      }
    }
    throw logFailed(consensus.logFault);
  }
}

/** Removes `stale` from a read that is forwarded, because the leader answers it with the default consistency. */
function withoutStale(options: CallOptions): CallOptions {
  if (options.query?.consistency !== 'stale') return options;
  const { consistency: _consistency, maxStaleMs: _maxStaleMs, ...query } = options.query;
  return { ...options, query };
}

/** A subscription would stay on the other server for good, while a blocking query comes back to this one. */
function withoutUpdates(options: CallOptions): CallOptions {
  return options.wantsUpdates === true ? { ...options, wantsUpdates: false } : options;
}

function isNoLeader(thrown: unknown): boolean {
  return thrown instanceof LictorError && thrown.code === 'no-leader';
}
