import { type Clock, type Logger, type Metrics, TokenBucket } from '@lictor/base';
import { type RequestLimits, retryElsewhere, retryLater, type RpcMethod, rulesOf, type ServerRpc } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import { consulNameOf } from './call-times.ts';
import { withCacheHitHooks } from './cache-hit-hooks.ts';

export interface RequestLimiterDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly consensus: Pick<Consensus, 'isLeader'>;
}

type Operation = 'read' | 'write';

export const NO_REQUEST_LIMITS: RequestLimits = { mode: 'disabled', readRate: -1, writeRate: -1 };
/** After a pause, the calls of this many seconds may come at once, as in Consul. */
const BURST_SECONDS = 10;

const EXEMPT: ReadonlySet<RpcMethod> = new Set<RpcMethod>([
  // Operators need these methods to see and repair a cluster that is overloaded, and Consul exempts them too.
  'Operator.AutopilotGetConfiguration',
  'Operator.AutopilotSetConfiguration',
  'Operator.AutopilotState',
  'Operator.RaftGetConfiguration',
  'Operator.RaftRemovePeer',
  'Operator.RaftTransferLeader',
  'Snapshot.Download',
  'Snapshot.Restore',
  'Snapshot.Save',
  'Snapshot.Upload',
  'Status.Leader',
  'Status.Peers',
  'Status.RaftStats',
  // Agents learn by this method that a token was revoked, and check the operator's own. It costs little more than a refusal would.
  'ACL.ResolveToken',
  // Consul's agents do not make these calls, which must not use up limits that were chosen for Consul.
  'ACL.Observe',
  'Traffic.Report',
  'Tap.Marks',
  'Tap.Orders',
]);

/** Limits the rates of the reads and writes that reach one server, from its own agent, from other agents and from other servers together. */
export class RequestLimiter {
  readonly #deps: RequestLimiterDeps;
  #limits = NO_REQUEST_LIMITS;
  /** A bucket is undefined while its operation has no limit. */
  readonly #buckets: Record<Operation, TokenBucket | undefined> = { read: undefined, write: undefined };

  constructor(limits: RequestLimits, deps: RequestLimiterDeps) {
    this.#deps = deps;
    this.setLimits(limits);
  }

  /** A rate that stays the same keeps its bucket, so that a reload does not grant another burst. */
  setLimits(limits: RequestLimits): void {
    for (const operation of ['read', 'write'] as const) {
      const rate = rateOf(limits, operation);
      if (rate !== rateOf(this.#limits, operation)) this.#buckets[operation] = createBucket(rate);
    }
    this.#limits = limits;
  }

  /** Returns an entry to `server` that refuses calls above the limits, before anything else is done for them. */
  guard(server: ServerRpc): ServerRpc {
    return {
      call: (method, request, options) => {
        const operation = this.#limits.mode === 'disabled' ? undefined : operationOf(method);
        if (operation !== undefined && !this.#admit(method, operation)) {
          return Promise.reject(operation === 'write' && this.#deps.consensus.isLeader ? retryLater() : retryElsewhere());
        }
        const answer = server.call(method, request, options);
        return options?.wantsValidity === true ? answer.then((reply) => this.#limitCacheHits(method, reply)) : answer;
      },
    };
  }

  /** Cached responses are charged also while there is no limit, because they outlive a change of the limits. */
  #limitCacheHits<Reply extends object>(method: RpcMethod, reply: Reply): Reply {
    if (EXEMPT.has(method)) return reply;
    return withCacheHitHooks(reply, {
      hasRoomFor: (answers) =>
        this.#limits.mode !== 'enforcing' || (this.#buckets.read?.available(this.#deps.clock.monotonic()) ?? Infinity) >= answers,
      onSent: (answers) => {
        if (this.#buckets.read === undefined) return;
        for (let left = answers; left > 0; left--) this.#admit(method, 'read');
      },
    });
  }

  /** Takes a token, or reports that there is none. @returns whether the call goes on */
  #admit(method: RpcMethod, operation: Operation): boolean {
    const { clock, logger, metrics } = this.#deps;
    if (this.#buckets[operation]?.take(clock.monotonic()) !== false) return true;
    const { mode } = this.#limits;
    const labels = { limit_type: `global/${operation}`, op: consulNameOf(method), mode };
    metrics.incrCounter('rpc.rate_limit.exceeded', 1, labels);
    logger.debug('RPC exceeded allowed rate limit', {
      rpc: labels.op,
      limit_type: labels.limit_type,
      limit_enforced: mode === 'enforcing',
    });
    return mode !== 'enforcing';
  }
}

/** Returns undefined for a call that is exempt, and for an unknown method, which the server refuses anyway. */
function operationOf(method: RpcMethod): Operation | undefined {
  const rules = rulesOf(method);
  if (rules === undefined || EXEMPT.has(method)) return undefined;
  return rules.kind === 'write' || method === 'Event.Fire' ? 'write' : 'read';
}

function rateOf({ mode, readRate, writeRate }: RequestLimits, operation: Operation): number {
  if (mode === 'disabled') return -1;
  return operation === 'read' ? readRate : writeRate;
}

/** A rate of 0 admits nothing. Any higher one has room for at least one call. */
function createBucket(perSecond: number): TokenBucket | undefined {
  return perSecond < 0 ? undefined : new TokenBucket({ perSecond, burst: Math.ceil(perSecond * BURST_SECONDS) });
}
