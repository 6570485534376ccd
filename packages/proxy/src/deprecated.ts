// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated `parseUpstreamFlag` fills in an upstream's defaults, and `PublicListenerConfig` documents the others. */
  DEFAULTS,
  /** @deprecated Only Lictor's own packages need this. */
  describeUpstream,
} from './config/types.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  parsePort,
} from './config/upstream-flag.ts';
export {
  /** @deprecated Pass your own writer to `jsonAccessLog`, or name a file in `AccessLogs` of proxy-defaults. */
  LogFile,
} from './observe/log-file.ts';
export type {
  /** @deprecated Use `ProxyDeps`. */
  ProxyDeps as ProxyPorts,
} from './options.ts';
