// The tests outside this package import these.
export { encodeMembership } from '../core/membership.ts';
export { PLANTED_DRIVER_BUGS } from '../driver/testing/planted-bugs.ts';
export { decodeEntry, decodeLogState, encodeEntry, encodeLogState } from '../storage/log-record.ts';
export { SnapshotDecoder, SnapshotEncoder } from '../storage/snapshot-format.ts';
export { MAX_FRAME_BYTES } from '../transport/codec.ts';
export { PLANTED_BUGS } from './planted-bugs.ts';
