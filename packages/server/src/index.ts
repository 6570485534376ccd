import '@lictor/protocol/internal/check-node';

export { DEFAULT_ACL_CONFIG, type ServerAclConfig } from './acl/config.ts';
export type { NetworkConfig } from './cluster/config.ts';
export type { ServerMember, ServerStatus } from './cluster/directory.ts';
export { createServerConfig, DEFAULT_SERVER_CONFIG, type ServerConfig, type ServerConfigOverrides } from './config.ts';
export type { RaftStorage } from './consensus/index.ts';
export { createServer, type Server, type ServerDeps } from './server.ts';
export * from './deprecated.ts';
