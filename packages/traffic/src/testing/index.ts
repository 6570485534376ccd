// The tests outside this package import these.
export * from '../http2/core/frame.ts';
export { HEADER_TABLE_SIZE, INITIAL_WINDOW_SIZE } from '../http2/core/settings.ts';
export { callFramePeer, FramePeer, serveFramePeer } from '../http2/testing/frame-peer.ts';
export { frame, GET, HEAD_ONLY, headersFrame, settingFrame, uint32, WHOLE_MESSAGE } from '../http2/testing/frames.ts';
export { connectChat, serveChat } from '../http2/testing/grpc.ts';
export { serveForTest } from '../http2/testing/peers.ts';
export { Recorder } from '../http/testing/peers.ts';
export { readKeys } from '../inbound/jwt/read-keys.ts';
export { JWT_EXAMPLES, type JwtExample, keySetOf, tokenOf } from '../inbound/jwt/testing/examples.ts';
