// The other packages of Lictor import these. They are no public API and may change in any release.
export { HTTP2_ONLY_CALLER } from './outbound/mixed-pool.ts';
export { ORIGINAL_PATH } from './http/read-request.ts';
export { compileVariable, truncated, type Variable, type VariableContext, type VariableSource } from './http/variables.ts';
export { type HeaderLimit, MAX_HEADER_BYTES } from './http/header-limits.ts';
export { type CancelDial, type Dialed, type Dialer, unavailable } from './outbound/dial-cluster.ts';
export { DirectTarget, upstreamOf } from './outbound/direct-target.ts';
export type { Host } from './outbound/host.ts';
export { type Destination, type Handshake, refusedBy, type TlsTransport } from './outbound/transport.ts';
export type { ChainUpstream } from './outbound/upstream.ts';
export { type Admission, MeshRuntime, type MeshRuntimeDeps } from './runtime/mesh-runtime.ts';
export { SnapshotFeed, type SnapshotSource } from './runtime/snapshot-feed.ts';
export { peekClientHello } from './tls/client-hello.ts';
export { type IncomingConnection, MeshAcceptor } from './tls/mesh-acceptor.ts';
export { connectionKey, type HandshakeFailure, TlsAcceptor, type TlsAcceptorDeps } from './tls/tls-acceptor.ts';
export { applicationProtocols, readVerdict, VERDICT_PROTOCOL } from './tls/verdict.ts';
export { timeoutLayer } from './outbound/timeouts.ts';
export type { ClusterName } from './outbound/cluster.ts';
