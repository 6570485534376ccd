export { type DecodedSnapshot, decodeSnapshot, SnapshotDecoder } from './decode.ts';
export { encodeSnapshot } from './encode.ts';
