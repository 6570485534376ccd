import { type IncomingMessage, ServerResponse, STATUS_CODES } from 'node:http';
import type { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { HeaderList, HttpRequest } from '@lictor/traffic/internal';
import { applyHeaderChanges, groupHeaders, ruleHeaders } from '../header-list.ts';
import type { Authorize, RefusalResponse } from './authorize.ts';
import { identityOfRequest, maybeCaller, type MeshCaller } from './caller.ts';
import { intercept } from './intercept.ts';

/** All events by which Node hands out a request. The last two come with the socket instead of a response. */
const EVENTS = ['request', 'checkContinue', 'checkExpectation', 'upgrade', 'connect'];

/** Lets the listeners of an HTTP/1 server see only the requests that the rules allow. */
export function guardHttp1(server: Server, authorize: Authorize): void {
  // A response that waits behind a pipelined one gets no `close` when the connection ends.
  const unfinished = new WeakMap<Socket, Set<() => void>>();
  server.prependListener('connection', (socket) => {
    const ends = new Set<() => void>();
    unfinished.set(socket, ends);
    socket.once('close', () => ends.forEach((end) => end()));
  });

  const emit = intercept(server, EVENTS, (event, args) => {
    const [message, reply] = args as [IncomingMessage & { caller: MeshCaller }, ServerResponse | Duplex];
    const { socket, method = '', url: target = '' } = message;
    const caller = maybeCaller(socket);
    if (caller === undefined) return void socket.destroy();
    // The header `upgrade` stays in this list, so the inbound layers see it although the request's field `upgrade` is empty.
    const sent = ruleHeaders(message.rawHeaders);
    const version = message.httpVersionMinor === 0 ? 'HTTP/1.0' : 'HTTP/1.1';
    const end = authorize(
      { method, target, authority: message.headers.host ?? '', headers: [...sent], upgrade: '', version, caller },
      {
        allow(request) {
          rewrite(message, sent, request);
          message.caller = identityOfRequest(request, caller);
          emit(event, ...args);
        },
        refuse: (refusal) => refuse(message, reply, refusal),
        revoke: () => socket.destroy(),
        noteResult(notes) {
          if (reply instanceof ServerResponse && reply.headersSent) notes.status = reply.statusCode;
        },
      },
    );
    const ends = unfinished.get(socket)?.add(end);
    reply.on('close', () => {
      if (ends?.delete(end)) end();
      // Node closes only the connections that are idle at the moment at which the server closes.
      if (!server.listening && ends?.size === 0) socket.end();
    });
  });
}

function rewrite(message: IncomingMessage, sent: HeaderList, { target, authority, headers }: HttpRequest): void {
  message.url = target;
  if (!applyHeaderChanges(message.headers, sent, headers) && authority === message.headers.host) return;
  message.headers.host = authority;
  message.rawHeaders = ['host', authority, ...headers];
  message.headersDistinct = groupHeaders(message.rawHeaders);
}

function refuse(message: IncomingMessage, reply: ServerResponse | Duplex, { status, headers, body }: RefusalResponse): void {
  if (reply instanceof ServerResponse) return void reply.writeHead(status, headers).end(body);
  const { socket } = message;
  // The response to an earlier, pipelined request may still own the socket, so `assignSocket` cannot be used.
  const lines = headers.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join('');
  reply.on('error', () => undefined);
  socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines}connection: close\r\n\r\n`, 'latin1');
  socket.end(body, () => socket.destroy());
}
