/// <reference types="node" preserve="true" />
import '@lictor/protocol/internal/check-node';

export type { Logger } from '@lictor/base';
export type { ConnectOptions } from './client/connect.ts';
export type { MeshDispatcher } from './client/dispatcher.ts';
export type { LocalPort } from './client/local-port.ts';
export type { MeshSocket } from './client/socket.ts';
export type { AnyLogger } from './logger.ts';
export { join, type JoinOptions, type Mesh } from './mesh.ts';
export { MeshError } from './mesh-error.ts';
export { callerOf, type MeshCaller, type WithCaller } from './server/caller.ts';
export type { RegistrationOptions } from './server/registration.ts';
export type { MeshServerOptions } from './server/servers.ts';
