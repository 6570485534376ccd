import { createServer, type Server } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { connectionKey, getHeader, type HeaderList } from '@lictor/traffic/internal';
import { groupHeaders } from '../header-list.ts';
import { Mesh } from '../mesh.ts';
import type { Authorize } from '../server/authorize.ts';
import { callerOf, identityOfRequest, maybeCaller, type MeshCaller, type VerifiedCaller } from '../server/caller.ts';
import type { MeshServerOptions } from '../server/servers.ts';

const CALLER = 'lictor.caller';

/**
 * Serves a gRPC server over the mesh. Call `listen` on the result instead of `bindAsync`. Server credentials for `bindAsync` could not do
 * this job, because they see neither the port to register nor the connections to verify and to close.
 */
export function createGrpcServer(mesh: Mesh, grpcServer: grpc.Server, options: MeshServerOptions = {}): Server {
  const { servers } = Mesh.partsOf(mesh);
  const callers = new Map<string, VerifiedCaller | undefined>();
  const interceptor: grpc.ServerInterceptor = ({ path }, call) =>
    guardCall(call, path, callers.get(connectionKey(call.getConnectionInfo())), servers.authorize);
  // The credentials need no TLS, because the injected connections have finished their handshake already.
  const credentials = grpc.experimental.createServerCredentialsWithInterceptors(grpc.ServerCredentials.createInsecure(), [interceptor]);
  let injector: grpc.ConnectionInjector | undefined;
  const server = createServer((socket) => {
    const key = connectionKey(socket);
    callers.set(key, maybeCaller(socket));
    socket.once('close', () => callers.delete(key));
    (injector ??= grpcServer.createConnectionInjector(credentials)).injectConnection(socket);
  });
  const close = server.close.bind(server);
  server.close = (callback) => {
    // This sends GOAWAY, and lets the calls in progress finish.
    injector?.destroy();
    injector = undefined;
    return close(callback);
  };
  servers.add(server, 'grpc', options);
  return server;
}

/** Returns the service that has made a call. @throws MeshError when the call has not come over the mesh */
export function grpcCallerOf(call: { readonly metadata: grpc.Metadata }): MeshCaller {
  return callerOf({ caller: call.metadata.getOpaque(CALLER) });
}

function guardCall(
  call: grpc.ServerInterceptingCallInterface,
  target: string,
  caller: VerifiedCaller | undefined,
  authorize: Authorize,
): grpc.ServerInterceptingCall {
  let end: (() => void) | undefined;
  let sentCode = grpc.status.OK;
  const deny = (details: string, code = grpc.status.PERMISSION_DENIED): void => call.sendStatus({ code, details });
  const listener: grpc.ServerListener = {
    onReceiveMetadata(metadata, next) {
      if (caller === undefined) return deny('the call has not come over the mesh');
      const sent = headersOf(metadata);
      end = authorize(
        { method: 'POST', target, authority: call.getHost(), headers: sent, upgrade: '', version: 'HTTP/2', caller },
        {
          allow(request) {
            const allowed = grpc.Metadata.fromHttp2Headers(groupHeaders(request.headers));
            allowed.remove('content-type');
            allowed.setOpaque(CALLER, identityOfRequest(request, caller));
            next(allowed);
          },
          refuse: ({ headers }) => deny(decodeURI(getHeader(headers, 'grpc-message') ?? ''), Number(getHeader(headers, 'grpc-status'))),
          revoke: deny,
          noteResult(notes) {
            notes.status = 200;
            notes.grpcStatus = String(sentCode);
          },
        },
      );
    },
    // grpc-js calls this at the end of every call, also of a successful one.
    onCancel: () => end?.(),
  };
  return new grpc.ServerInterceptingCall(call, {
    start: (next) => next(listener),
    sendStatus(status, next) {
      sentCode = status.code;
      next(status);
    },
  });
}

/** Adds the content type, which grpc-js leaves out of the metadata. The inbound layers need it to refuse a call with a gRPC status. */
function headersOf(metadata: grpc.Metadata): HeaderList {
  const headers = ['content-type', 'application/grpc'];
  for (const [name, values] of Object.entries(metadata.toHttp2Headers()))
    for (const value of [values].flat()) headers.push(name, String(value));
  return headers;
}
