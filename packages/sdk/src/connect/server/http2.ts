import type { Http2ServerRequest, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Server } from 'node:net';
import { applyHeaderChanges, headerRecord, ruleHeaders } from '../header-list.ts';
import { MeshError } from '../mesh-error.ts';
import type { Authorize, RefusalResponse } from './authorize.ts';
import { callerOf, identityOfRequest, maybeCaller, type VerifiedCaller } from './caller.ts';
import { type Emit, intercept } from './intercept.ts';

type StreamEvent = [stream: ServerHttp2Stream, headers: IncomingHttpHeaders, flags: number, raw: string[]];

/** Lets the listeners of an HTTP/2 server, and those of its sessions, see only the streams that the rules allow. */
export function guardHttp2(server: Server, authorize: Authorize): void {
  server.prependListener('session', (session: ServerHttp2Session) => {
    const caller = maybeCaller(session.socket);
    if (caller === undefined) session.destroy();
    else guardSession(session, caller, authorize);
  });
  const emit: Emit = intercept(server, ['request', 'checkContinue', 'checkExpectation', 'connect'], (event, args) => {
    const [request] = args as [Http2ServerRequest];
    Object.assign(request, { caller: callerOf(request.stream) });
    emit(event, ...args);
  });
}

function guardSession(session: ServerHttp2Session, caller: VerifiedCaller, authorize: Authorize): void {
  const emit = intercept(session, ['stream'], (event, args) => {
    const [stream, parsed, flags, raw] = args as StreamEvent;
    const { ':method': method = '', ':path': target = '', ':authority': authority = parsed.host ?? '' } = parsed;
    const sent = ruleHeaders(raw);
    stream.on('error', () => undefined);
    const end = authorize(
      { method, target, authority, headers: [...sent], upgrade: String(parsed[':protocol'] ?? ''), version: 'HTTP/2', caller },
      {
        allow(request) {
          applyHeaderChanges(parsed, sent, request.headers);
          parsed[':method'] = request.method;
          parsed[':path'] = request.target;
          parsed[':authority'] = request.authority;
          if (parsed.host !== undefined) parsed.host = request.authority;
          const pseudo = Object.keys(parsed).flatMap((name) => (name.startsWith(':') ? [name, String(parsed[name])] : []));
          emit(event, Object.assign(stream, { caller: identityOfRequest(request, caller) }), parsed, flags, [
            ...pseudo,
            ...request.headers,
          ]);
        },
        refuse: (refusal) => refuse(stream, refusal),
        // The stream is destroyed, because `close` would first end the response as if it were complete.
        revoke: (reason) => stream.destroy(new MeshError('broken', reason)),
        noteResult(notes) {
          if (!stream.headersSent) return;
          notes.status = Number(stream.sentHeaders[':status']);
          notes.grpcStatus = grpcStatusOf(stream);
        },
      },
    );
    stream.on('close', end);
  });
}

function grpcStatusOf({ sentHeaders, sentTrailers = sentHeaders }: ServerHttp2Stream): string | undefined {
  return sentTrailers['grpc-status']?.toString();
}

function refuse(stream: ServerHttp2Stream, { status, headers, body }: RefusalResponse): void {
  if (stream.closed || stream.destroyed) return;
  stream.respond({ ...headerRecord(headers), ':status': status }, { endStream: body.length === 0 });
  if (body.length > 0) stream.end(body);
}
