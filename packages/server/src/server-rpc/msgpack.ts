import { MSGPACK_OPTIONS } from '@lictor/protocol/internal';
import { Packr } from 'msgpackr/pack';
import { preserveByteOrderMarks } from '../msgpack/byte-order-marks.ts';

const OPTIONS = { ...MSGPACK_OPTIONS, skipValues: [undefined] };

export const packr = new Packr(OPTIONS);
/** Decodes byte strings as views of the frame instead of copies. */
export const viewingPackr = new Packr({ ...OPTIONS, copyBuffers: false });

export function pack(value: unknown): Buffer {
  return preserveByteOrderMarks(packr.pack(value));
}
