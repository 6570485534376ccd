import fc from 'fast-check';
import { Packr } from 'msgpackr/pack';

/** The values of requests and replies: JSON and byte strings. */
export const rpcValue = fc.letrec((tie) => ({
  any: fc.oneof(
    { maxDepth: 5 },
    fc.string({ maxLength: 300 }),
    fc.double({ noNaN: true }).map((number) => number + 0),
    fc.maxSafeInteger(),
    fc.boolean(),
    fc.constant(null),
    fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
    fc.array(tie('any'), { maxLength: 30 }),
    fc.dictionary(
      fc.string().filter((key) => key !== '__proto__'),
      tie('any'),
    ),
  ),
})).any;

/** Encodes a value as another msgpack library would. */
export const otherPackr = new Packr({ useRecords: false, variableMapSize: true });
