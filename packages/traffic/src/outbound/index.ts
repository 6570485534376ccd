export type { TargetStatus } from './clusters.ts';
export type { ConnectOptions } from './connect.ts';
export * from './dial-peer.ts';
export type { Upstream, UpstreamStatus } from './upstream.ts';
export { Upstreams, type UpstreamsDeps } from './upstreams.ts';
export { isSafeToRetry } from './retry-policy.ts';
