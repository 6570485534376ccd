// The other packages of Lictor import these. They are not public API and may change in any release.
export { decodeMembership, isSoleVoter } from './core/index.ts';
export { decodeFrame, encodeFrame } from './transport/codec.ts';
export { GRPC_CHANNEL_OPTIONS, GRPC_SERVER_OPTIONS } from './transport/grpc-transport.ts';
