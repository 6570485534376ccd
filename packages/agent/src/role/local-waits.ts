import type { CallOptions, RpcMethod, RpcReply, RpcRequest, ServerRpc } from '@lictor/protocol';

/** A follower's stream to the leader takes 10,000 calls at a time, for its own agent and for all its clients. */
const MAX_FORWARDED_WAITS = 4_000;

/**
 * The calls of a server's own cache, which has a dozen blocking queries for each proxy. A follower forwards only so many of them. Further ones
 * wait for a change of its own state, and then ask the leader without blocking, so an answer can be late but never stale.
 */
export function withLocalWaits(
  server: ServerRpc,
  datacenter: string,
  isLeader: () => boolean,
  maxForwarded = MAX_FORWARDED_WAITS,
): ServerRpc {
  let waiting = 0;
  return {
    async call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions = {}): Promise<RpcReply<M>> {
      const { query = {} } = options;
      if (!query.minIndex || (options.datacenter || datacenter) !== datacenter) return server.call(method, request, options);
      if (waiting >= maxForwarded && !isLeader()) {
        // A follower that lags may not know the token yet, so only the leader's errors count.
        const local = await server.call(method, request, { ...options, query: { ...query, consistency: 'stale' } }).catch(() => undefined);
        if (local !== undefined) return server.call(method, request, { ...options, query: { ...query, minIndex: 0 } });
      }
      waiting += 1;
      return server.call(method, request, options).finally(() => (waiting -= 1));
    },
  };
}
