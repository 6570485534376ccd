// The other packages of Lictor import these. They are no public API and may change in any release.
export type { ApiAudit, AuditedCall, AuditedResult, AuditEntry } from './contracts/audit.ts';
export type { GrpcCall } from './grpc/call.ts';
export { createSniService } from './grpc/sni-service.ts';
export type { SniService } from './grpc/tls-port.ts';
export { SharedDns } from './dns/threads/shared-dns.ts';
export { runListenerThread } from './listener-thread.ts';
export { ListenerThreads } from './threads/listener-threads.ts';
export { createSplitDnsHandler } from './dns/split.ts';
