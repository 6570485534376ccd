import { MSGPACK_OPTIONS } from '@lictor/protocol/internal';
import { Packr } from 'msgpackr/pack';

const packr = new Packr(MSGPACK_OPTIONS);
const viewingPackr = new Packr({ ...MSGPACK_OPTIONS, copyBuffers: false });

/** Encodes one msgpack value. */
export function encodeMsgpack(value: unknown): Uint8Array {
  return packr.pack(value);
}

/** Decodes one msgpack value. The bytes must be trusted or checked with `checkMsgpack`. */
export function decodeMsgpack(bytes: Uint8Array): unknown {
  return packr.unpack(bytes) as unknown;
}

/** Like `decodeMsgpack`, but byte strings are views of the bytes, which must never change. */
export function decodeMsgpackInPlace(bytes: Uint8Array): unknown {
  return viewingPackr.unpack(bytes) as unknown;
}
