import '@lictor/protocol/internal/check-node';

export { grpcChannel } from './channel.ts';
export { createGrpcServer, grpcCallerOf } from './server.ts';
