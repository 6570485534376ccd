import type { Steps } from '@lictor/base';
import { examineLogFile, type LogEnd } from './log-file.ts';

/** The information about log files in a manifest. */
export interface Manifest {
  readonly end: LogEnd;
  /** The number of the oldest log file that is still needed. Undefined if the manifest is incomplete. */
  readonly logNumber: bigint | undefined;
}

/** The fields of LevelDB's version edits by tag. `t` is a text with a length prefix, `n` a number. */
const FIELDS: Readonly<Record<string, string>> = { 1: 't', 2: 'n', 3: 'n', 4: 'n', 5: 'nt', 6: 'nn', 7: 'nnntt', 9: 'n' };
const LOG_NUMBER = 2n;

/** Reads a manifest, which is a log file whose writes are changes to the set of tables. */
export function* readManifest(bytes: Buffer): Steps<Manifest> {
  let logNumber: bigint | undefined;
  const end = yield* examineLogFile(bytes, false, ({ data }) => {
    logNumber = logNumberOf(data) ?? logNumber;
  });
  return { end, logNumber };
}

/** Returns undefined if this change does not set the log number. */
function logNumberOf(edit: Buffer): bigint | undefined {
  let position = 0;
  const number = (): bigint => {
    let value = 0n;
    for (let shift = 0n; position < edit.length; shift += 7n) {
      const byte = edit.readUInt8(position++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    return value;
  };
  let found: bigint | undefined;
  while (position < edit.length) {
    const tag = number();
    const fields = FIELDS[String(tag)];
    // LevelDB itself will refuse unknown fields.
    if (fields === undefined) return found;
    for (const field of fields) {
      const value = number();
      if (field === 't') position += Number(value);
      else if (tag === LOG_NUMBER) found = value;
    }
  }
  return found;
}
