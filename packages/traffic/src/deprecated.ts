// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  messageOf,
} from '@lictor/base';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Instance,
  /** @deprecated Only `Balancer` reports it. */
  type InstanceLoad,
  /** @deprecated Only Lictor's own packages need this. */
  instanceOf,
} from './balancer/instance.ts';
export {
  /** @deprecated Lictor does not use it. `@lictor/sdk/connect` balances calls by the resolver's policy and the passive health check. */
  Balancer,
} from './deprecated/balancer.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createEdgeHandler,
} from './deprecated/edge-handler.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Dial,
  /** @deprecated Only Lictor's own packages need this. */
  type HttpPool,
} from './http/exchange.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  DISCARD,
  /** @deprecated Only Lictor's own packages need this. */
  failureReply,
} from './http/local-reply.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createHttp1Pool,
  /** @deprecated Only Lictor's own packages need this. */
  type Http1PoolOptions,
} from './http1/pool.ts';
export {
  /** @deprecated Use `serveHttp` with `Http2ServerOptions`. */
  type Http1ServerOptions,
  /** @deprecated Use `serveHttp`, which serves both versions of HTTP. */
  serveHttp1,
} from './http1/server-connection.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createHttp2Pool,
  /** @deprecated Only Lictor's own packages need this. */
  type Http2PoolOptions,
} from './http2/pool.ts';
export {
  /** @deprecated Use `serveHttp`, which serves both versions of HTTP. */
  serveHttp2,
} from './http2/server.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  authenticate,
  /** @deprecated Only Lictor's own packages need this. */
  qualifiedNameOf,
  /** @deprecated Only Lictor's own packages need this. */
  reauthenticate,
  /** @deprecated Only Lictor's own packages need this. */
  type RefusedPeer,
} from './identity/authenticate.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Credentials,
  /** @deprecated Only Lictor's own packages need this. */
  CredentialStore,
} from './identity/credentials.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type LeafHealth,
  /** @deprecated Only Lictor's own packages need this. */
  leafHealth,
} from './identity/expiry.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  parseTlsSettings,
} from './identity/mesh-tls.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  NO_PEER_TRUST,
  /** @deprecated Only Lictor's own packages need this. */
  type PeerTrust,
  /** @deprecated Only Lictor's own packages need this. */
  peerTrustOf,
} from './identity/peer-trust.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  forwardClientCert,
} from './inbound/client-cert.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  GuardedExchange,
} from './inbound/guarded-exchange.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  stripInternalHeaders,
} from './inbound/internal-headers.ts';
export {
  /** @deprecated Use `@lictor/sdk/connect` to serve in the mesh. */
  InboundRules,
  /** @deprecated Only Lictor's own packages need this. */
  type InboundRulesDeps,
} from './inbound/rules.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  InboundSettings,
} from './inbound/settings.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type TargetStatus,
} from './outbound/clusters.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type DialedPeer,
  /** @deprecated Only Lictor's own packages need this. */
  type DialFailure,
  /** @deprecated Use `@lictor/sdk/connect` to call services of the mesh. */
  dialPeer,
  /** @deprecated Only Lictor's own packages need this. */
  type DialRequest,
  /** @deprecated Only Lictor's own packages need this. */
  identitiesOf,
} from './outbound/dial-peer.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  isSafeToRetry,
} from './outbound/retry-policy.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type ConnectOptions,
  /** @deprecated Only Lictor's own packages need this. */
  type Upstream,
  /** @deprecated Only Lictor's own packages need this. */
  type UpstreamStatus,
} from './outbound/upstream.ts';
export {
  /** @deprecated Use `@lictor/sdk/connect` to call services of the mesh. */
  Upstreams,
  /** @deprecated Only Lictor's own packages need this. */
  type UpstreamsDeps,
} from './outbound/upstreams.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type ClosedGroup,
  /** @deprecated Only Lictor's own packages need this. */
  type OpenStream,
  /** @deprecated Only Lictor's own packages need this. */
  type PlaintextStream,
  /** @deprecated Only Lictor's own packages need this. */
  StreamRegistry,
} from './registry/registry.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type ByteEnd,
  /** @deprecated Only Lictor's own packages need this. */
  type EndHandler,
  /** @deprecated Only Lictor's own packages need this. */
  StreamFailure,
  /** @deprecated Only Lictor's own packages need this. */
  REFUSAL,
  /** @deprecated Only Lictor's own packages need this. */
  type Refusal,
  /** @deprecated Only Lictor's own packages need this. */
  type RefusalCode,
} from './relay/end.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  boundPort,
  /** @deprecated Only Lictor's own packages need this. */
  listen,
  /** @deprecated Only Lictor's own packages need this. */
  type ListenAddress,
} from './relay/listen.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  Outbox,
} from './relay/outbox.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type Relay,
  /** @deprecated Only Lictor's own packages need this. */
  relay,
  /** @deprecated Only Lictor's own packages need this. */
  type RelayCounters,
  /** @deprecated Only Lictor's own packages need this. */
  type RelayDone,
} from './relay/relay.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  readShared,
} from './relay/shared-read.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  SocketEnd,
} from './relay/socket-end.ts';
