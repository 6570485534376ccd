import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Caller, HttpHandler, ServedConnection } from '../http/exchange.ts';
import { serveHttp1 } from '../http1/server-connection.ts';
import { prepareSocket } from '../relay/socket.ts';
import { DEFAULT_IDLE_TIMEOUT_MS, type Http2ServerOptions, serveHttp2 } from './server.ts';

/** How the preface of HTTP/2 begins. RFC 9113, section 3.4 reserves the method, so no request of HTTP/1 begins like this. */
const PREFACE_START = 'PRI ';
/** How long a connection that is drained before its version is known may still bring a request. */
const DRAIN_TIMEOUT_MS = 1000;

/**
 * Serves HTTP/1 or HTTP/2 on an accepted, paused socket. ALPN decides the version or, without ALPN, the client's first bytes do. Every
 * request goes to `handler`, with `caller` as its sender.
 */
export function serveHttp(socket: Duplex, caller: Caller, handler: HttpHandler, options: Http2ServerOptions): ServedConnection {
  let firstBytes = options.firstBytes ?? Buffer.alloc(0);
  const known = codecByAlpn(socket) ?? codecByBytes(firstBytes);
  if (known !== undefined) return known(socket, caller, handler, options);

  const { clock, idleTimeoutMs = DEFAULT_IDLE_TIMEOUT_MS } = options;
  const destroy = (): void => void socket.destroy();
  let timer = idleTimeoutMs > 0 ? clock.setTimer(idleTimeoutMs, destroy) : undefined;
  let served: ServedConnection | undefined;
  let isDraining = false;
  const onData = (chunk: Buffer): void => {
    firstBytes = Buffer.concat([firstBytes, chunk]);
    const serve = codecByBytes(firstBytes);
    if (serve === undefined) return;
    timer?.cancel();
    socket.pause().off('data', onData).off('end', destroy);
    served = serve(socket, caller, handler, { ...options, firstBytes });
    if (isDraining) served.drain();
  };
  if (socket instanceof Socket) prepareSocket(socket);
  socket.on('data', onData).on('end', destroy).on('error', destroy);
  socket.once('close', () => timer?.cancel()).resume();

  return {
    drain() {
      if (served !== undefined) return served.drain();
      isDraining = true;
      timer?.cancel();
      timer = clock.setTimer(DRAIN_TIMEOUT_MS, destroy);
    },
    close: (reason) => (served === undefined ? destroy() : served.close(reason)),
    get offer() {
      return served?.offer?.bind(served);
    },
  };
}

function codecByAlpn(socket: Duplex): typeof serveHttp | undefined {
  if (!('alpnProtocol' in socket)) return undefined;
  if (socket.alpnProtocol === 'h2') return serveHttp2;
  return socket.alpnProtocol === 'http/1.1' ? serveHttp1 : undefined;
}

function codecByBytes(bytes: Buffer): typeof serveHttp | undefined {
  const start = bytes.toString('latin1', 0, PREFACE_START.length);
  if (start === PREFACE_START) return serveHttp2;
  return PREFACE_START.startsWith(start) ? undefined : serveHttp1;
}
