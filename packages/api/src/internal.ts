// The other packages of Lictor import these. They are no public API and may change in any release.
export type * from './contracts/index.ts';
export { createDnsHandler, type DnsDeps, type DnsHandler } from './dns/handler.ts';
export { DnsServer } from './dns/server.ts';
export { createSplitDnsHandler } from './dns/split.ts';
export { SharedDns } from './dns/threads/shared-dns.ts';
export { startGrpcApi } from './grpc-api/index.ts';
export type { GrpcCall } from './grpc/call.ts';
export { createSniService } from './grpc/sni-service.ts';
export type { SniService } from './grpc/tls-port.ts';
export type { AgentStats, ApiDeps } from './http/deps.ts';
export { startHttpApi } from './http/server.ts';
export { runListenerThread } from './listener-thread.ts';
export type { AgentLifecycle as ReleasedLifecycle } from './released.ts';
export { ListenerThreads } from './threads/listener-threads.ts';
