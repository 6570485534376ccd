/// <reference types="node" preserve="true" />
import '@lictor/protocol/internal/check-node';

export type { ConnectOptions } from './client/connect.ts';
export type { MeshDispatcher } from './client/dispatcher.ts';
export { join, type JoinOptions, type Mesh } from './mesh.ts';
export { MeshError } from './mesh-error.ts';
export { callerOf, type MeshCaller, type WithCaller } from './server/caller.ts';
export type { RegistrationOptions } from './server/registration.ts';
export type { MeshServerOptions } from './server/servers.ts';
