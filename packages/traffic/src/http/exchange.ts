import type { Socket } from 'node:net';
import type { Decision } from '@lictor/mesh';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import type { HeaderList } from './headers.ts';

/**
 * Serves one request, whatever its version of HTTP is. Codecs call handlers, connection pools are handlers, and layers stand between them.
 *
 * 1. A handler never throws. It may answer before it returns, and before the request has ended.
 * 2. A request without a body is complete: its sink gets neither `write` nor `end`. The same holds for a response without a body.
 * 3. When a response is complete before its request, the request's sink gets `abort`.
 * 4. After an `abort` in either direction the exchange is over, and later calls on both sinks do nothing.
 * 5. An upgrade has `hasBody`. The caller writes nothing before a 101, after which both bodies carry the connection's bytes and `end` is a half-close.
 */
export type HttpHandler = (request: HttpRequest, response: ResponseSink) => BodySink;

export type HttpLayer = (next: HttpHandler) => HttpHandler;

/** Layers may change the fields that are not read-only. A layer that passes a request on twice copies it. */
export interface HttpRequest {
  method: string;
  /** The path with its query, or `*`. */
  target: string;
  authority: string;
  /** Without `host`, pseudo-headers and the headers that concern one connection. A valid `content-length` and `te: trailers` stay. */
  headers: HeaderList;
  readonly hasBody: boolean;
  /** The protocol that the client asks to switch to, such as `websocket`, or empty. */
  readonly upgrade: string;
  readonly version: 'HTTP/1.0' | 'HTTP/1.1' | 'HTTP/2';
  /** A mesh gateway is replaced by the service for which it calls. */
  caller: Caller;
  readonly notes: RequestNotes;
}

/** The other end of the connection on which requests arrive. It is one object for all of them. */
export interface Caller {
  readonly host: string;
  readonly port: number;
  /** Undefined for the local application, and for a caller without TLS in permissive mode. */
  readonly peer: AuthenticatedPeer | undefined;
  /** A client of a gateway, which is not told the names and addresses in the reasons of failures. */
  readonly isExternal?: boolean;
  /** The accepted connection, from which variables read the local address and the TLS session. A call through the SDK has none. */
  readonly socket?: Socket;
}

/** What layers have found out about a request, for metrics, traces and the access log. */
export class RequestNotes {
  /** The position of the route in its router; -1 without a router. */
  route = -1;
  /** The target of the chain as Envoy names its cluster, and its service, subset and datacenter. */
  cluster = '';
  service = '';
  subset = '';
  datacenter = '';
  /** The `host:port` that the request was last sent to. */
  upstreamAddress = '';
  retries = 0;
  /** What the hash policies make of the request. It decides on the instance. */
  hash: number | undefined;
  /** The client's address, when a caller that is trusted has named one in `x-forwarded-for`. */
  forwardedFor?: string | undefined;
  /** Envoy's response flags, such as `UH` or `UT`, when the proxy has answered or ended the request itself, and why it has. */
  flags = '';
  reason = '';
  /** What the intentions say about an inbound request, and whether the service has then failed to answer it. */
  decision: Decision | undefined;
  hasFailed = false;
}

/** Takes the body of one direction. */
export interface BodySink {
  /** The chunk is valid only during the call. False asks the writer to wait until its own sink gets `resume`. */
  write(chunk: Buffer): boolean;
  end(trailers?: HeaderList): void;
  /** Tells the owner of this sink that it may go on writing in the other direction. */
  resume(): void;
  abort(failure: HttpFailure): void;
}

export interface ResponseSink extends BodySink {
  /** Called once before the body. Of the interim statuses only 101 is passed on: servers answer `expect: 100-continue` themselves. */
  head(status: number, headers: HeaderList, hasBody: boolean): void;
}

export interface HttpFailure {
  /**
   * - `connect`: no connection was made, so nothing was sent
   * - `denied`: an intention of the destination denies the whole connection, so nothing was sent
   * - `refused`: the peer has not processed the request (GOAWAY, REFUSED_STREAM), so it can be sent again
   * - `stale`: a reused connection closed before any answer. The peer has probably not processed the request
   * - `overflow`: a limit of connections or requests is reached, and nothing was sent
   * - `reset`: the connection or stream broke, or the peer violated the protocol
   * - `timeout`, `cancelled`: this side, or the client, has given up
   */
  readonly kind: 'connect' | 'denied' | 'refused' | 'stale' | 'overflow' | 'reset' | 'timeout' | 'cancelled';
  readonly reason: string;
  /** The cause of a `reset` is a response that violates the protocol. The client then gets 502 instead of 503, as from Envoy. */
  readonly isMalformed?: boolean;
}

/** An accepted connection on which a codec serves requests. Its socket's `close` event tells of its end. */
export interface ServedConnection {
  /** Ends the connection without the loss of a request: by GOAWAY, or by `connection: close` on the next response, or after a short idle time. */
  drain(): void;
  /** Aborts its requests and closes it. */
  close(reason: string): void;
}

/** Opens a connection, with TLS and the peer's verification where that applies. It calls back once, and later than it returns. */
export type Dial = (done: (outcome: Socket | HttpFailure) => void) => void;

/** The connections to one address. It reports failures by `abort`, and repeats nothing unless an option says so. */
export interface HttpPool {
  readonly handle: HttpHandler;
  /** Closes the present connections when their requests have ended. Later requests get new ones. */
  retire(): void;
  close(reason: string): void;
}
