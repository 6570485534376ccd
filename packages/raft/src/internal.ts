// The other packages of Lictor import these. They are not public API and may change in any release.
export { isSoleVoter } from './core/index.ts';
export { decodeFrame, encodeFrame } from './transport/codec.ts';
export { GRPC_CHANNEL_OPTIONS } from './transport/grpc-transport.ts';
