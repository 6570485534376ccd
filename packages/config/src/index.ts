/// <reference types="node" preserve="true" />
import '@lictor/protocol/internal/check-node';

export { InputError as ConfigError } from '@lictor/protocol/internal';
export { type LoadRequest, NOTHING_REQUESTED } from './load.ts';
export { resolveNodeId } from './node-id.ts';
export type {
  AclOptions,
  GossipConfig,
  GossipPoolConfig,
  GossipTiming,
  GrpcSettings,
  JoinConfig,
  ListenAddress,
  MetricsProxyConfig,
  S3SnapshotStorage,
  SnapshotsConfig,
  TlsSettings,
} from './built-config.ts';
export { loadConfig, type LoadEnvironment, type RuntimeConfig, type ServerSettings } from './released.ts';
export type { FetchedLayer } from './source/fetched.ts';
export type { FlagValues } from './source/flags.ts';
export { systemLoadEnvironment } from './system.ts';
export { type AgentTls, loadAgentTls } from './tls/load.ts';
export { AgentTlsStore } from './tls/store.ts';
