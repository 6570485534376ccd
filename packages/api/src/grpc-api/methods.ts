import { once } from 'node:events';
import type { Authorizer } from '@lictor/mesh/internal';
import { ANONYMOUS_ACCESSOR_ID, LictorError } from '@lictor/protocol/internal';
import { decodeUntrusted, encodeMessage, type MessagePair, type ProtoMessage } from '@lictor/xds/internal';
import type { TokenPermissions } from '../contracts/index.ts';
import { requireDuringCall } from '../grpc/authorize.ts';
import { forEachMessage, type GrpcCall, type GrpcMethod } from '../grpc/call.ts';
import { UnauthenticatedError } from '../grpc/status.ts';

type Request<Pair extends MessagePair> = ProtoMessage<`${Pair}Request`>;
type Response<Pair extends MessagePair> = ProtoMessage<`${Pair}Response`>;

/** Enough for the largest valid requests, which carry a DNS message or a bearer token. */
const MAX_REQUEST_BYTES = 128 * 1024;

/** A method with one response. */
export function unary<Pair extends MessagePair>(
  pair: Pair,
  answer: (request: Request<Pair>, call: GrpcCall) => Promise<Response<Pair>>,
): GrpcMethod {
  const method: GrpcMethod = async (call) => respond(pair, call, await answer(readRequest(pair, call.peek()), call));
  return Object.assign(method, { isUnary: true });
}

/** A server-streaming method. The call stays open after `start` has resolved, so `start` only has to subscribe to changes. */
export function serverStreaming<Pair extends MessagePair>(
  pair: Pair,
  start: (request: Request<Pair>, call: GrpcCall, send: (response: Response<Pair>) => Promise<void>) => Promise<void>,
): GrpcMethod {
  return async (call) => {
    const send = (response: Response<Pair>): Promise<void> => respond(pair, call, response).catch((error: unknown) => call.fail(error));
    let isStarted = false;
    await forEachMessage(call, (bytes) => {
      if (isStarted) throw new LictorError('invalid-argument', 'this method takes one request');
      isStarted = true;
      return start(readRequest(pair, bytes), call, send);
    });
    if (!call.signal.aborted) await once(call.signal, 'abort');
  };
}

/** A bidirectional method with one response to each request. */
export function bidiStreaming<Pair extends MessagePair>(
  pair: Pair,
  answer: (request: Request<Pair>) => Promise<Response<Pair>>,
): GrpcMethod {
  return (call) => forEachMessage(call, async (bytes) => respond(pair, call, await answer(readRequest(pair, bytes))));
}

/**
 * Requires, until the call ends, any token other than the anonymous one.
 * @param onPermissions Gets the token's permissions now and after each change
 * @throws LictorError `permission-denied`
 */
export function requireToken(
  call: GrpcCall,
  permissions: TokenPermissions | undefined,
  onPermissions?: (authorizer: Authorizer) => void,
): Promise<void> {
  return requireDuringCall(call, permissions, (authorizer) => {
    if (authorizer.accessorId === ANONYMOUS_ACCESSOR_ID) throw new UnauthenticatedError('this method needs a token in x-consul-token');
    onPermissions?.(authorizer);
  });
}

/** Refuses namespaces and partitions other than the default ones. @throws LictorError `invalid-argument` */
export function refuseTenancy({ namespace, partition }: Request<'hashicorp.consul.acl.Login'>): void {
  if ([namespace, partition].every((name) => name === undefined || name === 'default')) return;
  throw new LictorError('invalid-argument', 'Namespaces and partitions are features of Consul Enterprise');
}

function readRequest<Pair extends MessagePair>(pair: Pair, bytes: Uint8Array): Request<Pair> {
  if (bytes.length > MAX_REQUEST_BYTES) throw new LictorError('too-large', `a request may have ${MAX_REQUEST_BYTES} bytes`);
  return decodeUntrusted(`${pair}Request`, bytes);
}

async function respond<Pair extends MessagePair>(pair: Pair, call: GrpcCall, response: Response<Pair>): Promise<void> {
  await call.send(encodeMessage(`${pair}Response`, response));
}
