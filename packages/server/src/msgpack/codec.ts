import { MSGPACK_OPTIONS } from '@lictor/protocol/internal';
import { Packr } from 'msgpackr/pack';

const packr = new Packr(MSGPACK_OPTIONS);

/** Encodes one msgpack value. */
export function encodeMsgpack(value: unknown): Uint8Array {
  return packr.pack(value);
}

/** Decodes one msgpack value. The bytes must be trusted or checked with `checkMsgpack`. */
export function decodeMsgpack(bytes: Uint8Array): unknown {
  return packr.unpack(bytes) as unknown;
}
