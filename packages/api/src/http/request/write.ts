import type { CallOptions, RpcRequest, RpcValue, WriteMethod } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import type { ApiRequest } from './api-request.ts';

/** The token and datacenter with which a write goes to the servers. */
export function writeOptions(request: ApiRequest): CallOptions {
  return { token: request.token, datacenter: request.datacenter };
}

/**
 * Sends a write to the servers and records the index at which it was applied. The answer carries it, so that a later read can require a
 * state that includes the write.
 */
export async function write<M extends WriteMethod>(
  method: M,
  rpcRequest: RpcRequest<M>,
  request: ApiRequest,
  deps: ApiDeps,
  options: CallOptions = writeOptions(request),
): Promise<RpcValue<M>> {
  const reply = await deps.server.call(method, rpcRequest, options);
  if ('index' in reply) request.appliedIndex = reply.index;
  return reply.value as RpcValue<M>;
}
