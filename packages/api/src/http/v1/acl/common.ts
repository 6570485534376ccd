import { LictorError, type ReadMethod, type RpcReply, type RpcRequest, type schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { ENTERPRISE_KEYS } from '../../request/enterprise.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { readOptions } from '../../request/read-options.ts';
import { withFailedMeta } from '../read.ts';

/** Reads from the servers. An error has the headers of an empty read, as in Consul. */
export function readAcl<M extends ReadMethod>(
  method: M,
  rpcRequest: RpcRequest<M>,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<RpcReply<M>> {
  return withFailedMeta(deps.server.call(method, rpcRequest, readOptions(request)));
}

/** @param failure the words before the cause in the 400 for a malformed body, which differ between Consul's endpoints */
export function readAclBody<T>(
  request: ApiRequest,
  as: schema.Schema<T>,
  failure = 'Failed to decode request body',
  ignoredKeys: readonly string[] = [],
): Promise<T> {
  return readJsonBody(request, as, { ignoredKeys, emptyKeys: ENTERPRISE_KEYS, fail: (reason) => badRequest(`${failure}: ${reason}`) });
}

/** The id or name of the object to write. The path has it, and the body may repeat it. */
export function matchingSuffix({ pathSuffix }: ApiRequest, inBody: string, what: string): string {
  if (inBody !== '' && inBody !== pathSuffix) throw badRequest(`${what} in URL and payload do not match`);
  return pathSuffix;
}

/** @throws LictorError `not-found` */
export function mustExist<Value>(value: Value | null, noun: string): Value {
  if (value === null) throw new LictorError('not-found', `Requested ${noun} does not exist: ACL not found`);
  return value;
}
