export type { TargetStatus } from './clusters.ts';
export * from './dial-peer.ts';
export type { ConnectOptions, Upstream, UpstreamStatus } from './upstream.ts';
export { Upstreams, type UpstreamsDeps } from './upstreams.ts';
export { isSafeToRetry } from './retry-policy.ts';
