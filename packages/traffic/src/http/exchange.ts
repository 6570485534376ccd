import type { Socket } from 'node:net';
import type { Decision } from '@lictor/mesh/internal';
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

/** Wraps a handler in another, which may change a request or its response, or answer by itself. */
export type HttpLayer = (next: HttpHandler) => HttpHandler;

/** The head of a request. Layers may change the fields that are not read-only. A layer that passes a request on twice must copy it. */
export interface HttpRequest {
  method: string;
  /** The path with its query, or `*`. */
  target: string;
  /** The host that the client addresses, from `host` or `:authority`. It may have a port, and may be empty. */
  authority: string;
  /** The headers, without `host`, pseudo-headers and hop-by-hop headers. A valid `content-length` and `te: trailers` are kept. */
  headers: HeaderList;
  /** Whether a body follows, through the sink that the handler returns. */
  readonly hasBody: boolean;
  /** The protocol that the client asks to switch to, such as `websocket`, or empty. */
  readonly upgrade: string;
  readonly version: 'HTTP/1.0' | 'HTTP/1.1' | 'HTTP/2';
  /** The sender of the request. When a mesh gateway relays it from a peered cluster, the inbound layers put the original service here. */
  caller: Caller;
  readonly notes: RequestNotes;
}

/** The client's end of an accepted connection. All requests of the connection share this object. */
export interface Caller {
  /** The client's IP address. */
  readonly host: string;
  /** The client's TCP port. */
  readonly port: number;
  /**
   * The caller's verified identity in the mesh. Undefined for the local application and for any other caller without a mesh certificate.
   */
  readonly peer: AuthenticatedPeer | undefined;
  /**
   * Whether the caller is, or may relay for, a client outside the mesh. Local replies then hide a reason that may name services,
   * addresses or rules. Default: false.
   */
  readonly isExternal?: boolean;
  /** The accepted connection, from which format variables read the local address and the TLS session. A call through the SDK has none. */
  readonly socket?: Socket;
}

/** What layers have found out about a request, for metrics, traces and the access log. */
export class RequestNotes {
  /** The index of the matching route in its router, or -1 without a router. */
  route = -1;
  /** The discovery chain's target: the name of its cluster in Envoy, and its service, subset and datacenter. */
  cluster = '';
  service = '';
  subset = '';
  datacenter = '';
  /** The `host:port` that the request was last sent to. */
  upstreamAddress = '';
  /** How often the request has been sent again. */
  retries = 0;
  /** The hash that the hash policies have computed for the request. The policies `ring_hash` and `maglev` pick the instance by it. */
  hash: number | undefined;
  /** The client's address, when a trusted caller has named one in `x-forwarded-for`. */
  forwardedFor?: string | undefined;
  /** The value of `x-forwarded-client-cert` that this proxy has encoded. It has only valid characters, so a codec need not check its 2 KiB. */
  clientCert?: string | undefined;
  /**
   * Envoy's response flags, such as `UH` or `UT`, and the reason in words. They are set when the proxy itself answers or ends the request.
   */
  flags = '';
  reason = '';
  /** The intentions' decision on an inbound request, and whether the service then failed to answer it. */
  decision: Decision | undefined;
  hasFailed = false;
  /** The status of the response to an inbound request, and its `grpc-status`. */
  status?: number | undefined;
  grpcStatus?: string | undefined;
}

/** Receives the body of a request or of a response. */
export interface BodySink {
  /** Takes a chunk, which is valid only during the call. A result of false asks the writer to wait until its own sink gets `resume`. */
  write(chunk: Buffer): boolean;
  /** Completes the body, with its trailers if it has any. */
  end(trailers?: HeaderList): void;
  /** Tells the owner of this sink that it may go on writing in the other direction. */
  resume(): void;
  /** Ends the exchange in both directions before it is complete. */
  abort(failure: HttpFailure): void;
}

/** Receives a response: its head, and then its body. */
export interface ResponseSink extends BodySink {
  /**
   * Called once, before the body. The only interim status that is passed on is 101: the server codecs answer `expect: 100-continue`
   * themselves.
   */
  head(status: number, headers: HeaderList, hasBody: boolean): void;
}

/** Why an exchange was aborted. */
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
  /** The cause in words, for logs and local replies. */
  readonly reason: string;
  /** Whether a `reset` was caused by a response that violates the protocol. The client then gets 502 instead of 503, as from Envoy. */
  readonly isMalformed?: boolean;
}

/** An accepted connection on which a codec serves requests. It has ended when its socket emits `close`. */
export interface ServedConnection {
  /** Closes the connection without losing a request: by GOAWAY, by `connection: close` on the next response, or after a short idle time. */
  drain(): void;
  /** Aborts the requests in progress and closes the connection. */
  close(reason: string): void;
  /**
   * Calls `take` once, between two requests, when all bytes that were read are served and all responses are written. If it returns true,
   * the codec leaves the socket alone from then on. Only HTTP/1 has this, because nothing of a request outlasts it there.
   */
  readonly offer?: ((take: () => boolean) => void) | undefined;
}

/** Opens a connection, with TLS and verification of the peer where those apply. It calls `done` once, and never synchronously. */
export type Dial = (done: (outcome: Socket | HttpFailure) => void) => void;

/** The connections to one address. A pool reports a failure by aborting the response sink, and retries only where an option says so. */
export interface HttpPool {
  readonly handle: HttpHandler;
  /** Closes the present connections when their requests have ended. Later requests get new ones. */
  retire(): void;
  close(reason: string): void;
}
