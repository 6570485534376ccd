export { type DecodedSnapshot, decodeChunks, decodeSnapshot, decodeStream, SnapshotDecoder } from './decode.ts';
export { encodeSnapshot } from './encode.ts';
