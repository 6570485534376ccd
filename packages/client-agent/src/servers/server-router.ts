import { type Clock, type Logger, type Metrics, type Random, TokenBucket } from '@lictor/base';
import {
  type CallOptions,
  isRetryElsewhere,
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
  type ServerRpc,
  type WaitLimits,
  waitTimeMs,
} from '@lictor/protocol/internal';
import type { ServerList } from './server-list.ts';

/** Servers extend the wait of a blocking query by up to this fraction, as in Consul. */
const JITTER_FRACTION = 16;
/** Methods without a timeout, because an archive may be large. Consul sends them outside of its RPC, also without a limit. */
const UNLIMITED: ReadonlySet<RpcMethod> = new Set<RpcMethod>(['Snapshot.Save', 'Snapshot.Restore', 'Snapshot.Download', 'Snapshot.Upload']);

/** Calls a server over the network. */
export interface RemoteCalls {
  /**
   * @throws LictorError the server's own error; `unavailable` when it did not get the call; `outcome-unknown` when the connection closed
   * before the answer
   */
  call(address: string, method: string, request: unknown, options: CallOptions): Promise<unknown>;
}

/** The limit of a client agent's calls. It is read at each call, so that a reload can change it. */
export interface RateLimitOptions {
  /** The calls in a second; below 0 there is no limit. */
  readonly rate: number;
  /** The calls that may follow each other at once after a pause. */
  readonly burst: number;
}

export interface ServerRouterOptions extends RetryBudgetOptions {
  readonly limit: RateLimitOptions;
  /** The timeout of an answer in addition to the time that the call blocks (`limits.rpc_client_timeout`); 0 means none. */
  readonly clientTimeoutMs: () => number;
}

export interface ServerRouterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly remote: RemoteCalls;
  readonly servers: ServerList;
}

/** The average pause after all known servers have been tried. A new server ends it. */
const RETRY_MS = 250;
const NO_OPTIONS: CallOptions = {};

/**
 * Calls the servers for a client agent: the first one of its list, and the others when that one does not answer, until the caller's
 * retry budget is used up. A write with an unknown outcome is not repeated. After a refusal by a server's request limits it pauses before
 * it asks the next one.
 */
export class ServerRouter implements ServerRpc {
  readonly #options: ServerRouterOptions;
  readonly #bucket: TokenBucket;
  readonly #deps: ServerRouterDeps;

  constructor(options: ServerRouterOptions, deps: ServerRouterDeps) {
    this.#options = options;
    this.#bucket = new TokenBucket({
      get perSecond() {
        return options.limit.rate;
      },
      get burst() {
        return options.limit.burst;
      },
    });
    this.#deps = deps;
  }

  async call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions = NO_OPTIONS): Promise<RpcReply<M>> {
    const { clock, random, metrics, servers, remote } = this.#deps;
    const budget = new RetryBudget(clock, this.#options, options.query);
    metrics.incrCounter('client.rpc');
    if (this.#options.limit.rate >= 0 && !this.#bucket.take(clock.monotonic())) {
      metrics.incrCounter('client.rpc.exceeded');
      throw new LictorError('rate-limited', 'RPC rate limit exceeded');
    }
    let refusals = 0;
    for (let tried = 1; ; tried++) {
      const server = servers.first;
      let failure: LictorError | undefined;
      if (server !== undefined) {
        try {
          const attempt = budget.attempt(options);
          const timeoutMs = answerTimeoutMs(method, attempt, this.#options, this.#options.clientTimeoutMs());
          const ask = (signal: AbortSignal | undefined): Promise<unknown> =>
            remote.call(server.address, method, request, signal === undefined ? attempt : { ...attempt, signal });
          return (await callWithin(clock, timeoutMs, options.signal, ask)) as RpcReply<M>;
        } catch (thrown) {
          failure = LictorError.from(thrown);
          // A server that did not answer is called last from now on.
          if (failure.code === 'deadline-exceeded') servers.demote(server);
          if (!mayAskAnother(failure, method)) {
            if (failure.code === 'deadline-exceeded' || failure.code === 'outcome-unknown' || isRetryLater(failure))
              metrics.incrCounter('client.rpc.failed');
            throw failure;
          }
          this.#deps.logger.debug('RPC failed to server', { method, server: server.address, error: failure.message });
          servers.demote(server);
        }
      }
      const remainingMs = budget.remainingMs(failure);
      if (remainingMs === 0) {
        failure ??= noServers();
        metrics.incrCounter('client.rpc.failed');
        // Consul's clients repeat calls after its 500 for a missing leader.
        throw failure.code === 'unavailable' ? new LictorError('no-leader', failure.message, { cause: failure }) : failure;
      }
      const isRefused = isRetryElsewhere(failure);
      if (isRefused || tried % Math.max(1, servers.size) === 0) {
        const onChange = servers.onArrival.bind(servers);
        const meanMs = isRefused ? pauseAfterRefusalsMs(++refusals, this.#options.holdMs) : RETRY_MS;
        await pauseBeforeRetry(clock, random, { atMostMs: remainingMs, meanMs, onChange, signal: options.signal });
      }
    }
  }
}

/** A server refuses a call above its limits before it does anything for it. A write that the leader has refused would reach it again. */
function mayAskAnother(failure: LictorError, method: RpcMethod): boolean {
  return isRetryElsewhere(failure) || (!isRetryLater(failure) && mayRepeat(failure, METHODS[method].isRepeatable));
}

function noServers(): LictorError {
  return new LictorError('no-leader', 'No known Consul servers');
}

/** The timeout of a call, ms; 0 means none. The time that a call blocks is added. */
function answerTimeoutMs(method: RpcMethod, { query }: CallOptions, limits: WaitLimits, clientTimeoutMs: number): number {
  if (clientTimeoutMs <= 0 || UNLIMITED.has(method)) return 0;
  const { minIndex = 0, appliedIndex = 0, maxWaitMs } = query ?? {};
  if (minIndex === 0 && appliedIndex === 0) return clientTimeoutMs;
  const waitMs = waitTimeMs(maxWaitMs, limits);
  return waitMs + waitMs / JITTER_FRACTION + clientTimeoutMs;
}

/**
 * Cancels `call` at the timeout.
 * @throws LictorError `deadline-exceeded` with Consul's text; it is unknown whether the server has carried out the call
 */
async function callWithin<T>(
  clock: Clock,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  call: (signal: AbortSignal | undefined) => Promise<T>,
): Promise<T> {
  if (timeoutMs <= 0) return call(signal);
  const ended = new AbortController();
  let isLate = false;
  const onAbort = (): void => ended.abort(signal?.reason);
  const timer = clock.setTimer(timeoutMs, () => {
    isLate = true;
    ended.abort();
  });
  if (signal?.aborted === true) onAbort();
  else signal?.addEventListener('abort', onAbort, { once: true });
  try {
    return await call(ended.signal);
  } catch (thrown) {
    if (!isLate) throw thrown;
    throw new LictorError('deadline-exceeded', 'rpc error making call: i/o deadline reached', { cause: thrown });
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', onAbort);
  }
}
