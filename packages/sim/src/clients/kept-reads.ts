import type { CallOptions, ReadReply, RpcMethod, RpcReply, RpcRequest, ServerRpc } from '@lictor/protocol/internal';

/**
 * Answers reads from earlier replies for as long as their validity holds, as the HTTP API and DNS of a server do. It keeps every reply that
 * it may, so that a mistake in a validity shows as soon as possible.
 */
export class KeptReads {
  readonly #replies = new WeakMap<ServerRpc, Map<string, ReadReply<unknown>>>();

  async call<M extends RpcMethod>(server: ServerRpc, method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    const replies = this.#replies.get(server) ?? new Map<string, ReadReply<unknown>>();
    this.#replies.set(server, replies);
    const key = JSON.stringify([method, request, options.token?.reveal(), options.query?.consistency, options.query?.maxStaleMs]);
    const mayBeKept = (options.query?.minIndex ?? 0) === 0 && options.query?.appliedIndex === undefined;
    const kept = mayBeKept ? replies.get(key) : undefined;
    if (kept?.validity && (kept.validity.holds() || (kept.validity.needsConfirmation && (await kept.validity.confirm?.())))) {
      return { value: kept.value, meta: { ...kept.meta, lastContactMs: kept.validity.lastContactMs() } } as RpcReply<M>;
    }
    const reply = await server.call(method, request, { ...options, wantsValidity: mayBeKept });
    if ('validity' in reply) replies.set(key, reply);
    return reply;
  }
}
