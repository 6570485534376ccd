import { MSGPACK_OPTIONS } from '@lictor/protocol/internal';
import { Packr, RESET_BUFFER_MODE } from 'msgpackr/pack';
import { preserveByteOrderMarks } from './byte-order-marks.ts';

const packr = new Packr(MSGPACK_OPTIONS);
const viewingPackr = new Packr({ ...MSGPACK_OPTIONS, copyBuffers: false });

/** Encodes one msgpack value. */
export function encodeMsgpack(value: unknown): Uint8Array {
  return preserveByteOrderMarks(packr.pack(value));
}

/** Like `encodeMsgpack`, but the bytes are valid only until the next encoding, which uses their memory again. */
export function encodeMsgpackTemporarily(value: unknown): Uint8Array {
  return preserveByteOrderMarks(packr.pack(value, RESET_BUFFER_MODE));
}

/** Decodes one msgpack value. The bytes must be trusted or checked with `checkMsgpack`. */
export function decodeMsgpack(bytes: Uint8Array): unknown {
  return packr.unpack(bytes) as unknown;
}

/** Like `decodeMsgpack`, but byte strings are views of the bytes, which must never change. */
export function decodeMsgpackInPlace(bytes: Uint8Array): unknown {
  return viewingPackr.unpack(bytes) as unknown;
}
