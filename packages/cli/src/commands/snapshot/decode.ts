import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { systemClock } from '@lictor/base/system';
import { consumeArchive, isConsulState, recordsAsJson } from '@lictor/server/internal';
import { defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { print, waitForReader } from '../../framework/io.ts';
import { checkArchive, isRawState, openArchiveFile, readRawMeta } from '../../snapshot/load.ts';
import { fileArgument } from './file-argument.ts';

const EXTRACTING = 'Error extracting snapshot data';
/** The first bytes of a state tell its format. */
const HEAD_BYTES = 64;

export const command = defineCommand({
  synopsis: 'Print the records of a backup as JSON',
  usage: `
Usage: {program} snapshot decode FILE

  Prints each record of a snapshot of Lictor or Consul as one line of JSON, with
  its Type and its Data. The output contains secrets: those of all tokens, the
  private keys of the CA, and every KV value.

      $ {program} snapshot decode backup.snap
`,
  flags: {},
  run: async ({ args, io }) => {
    const file = fileArgument(args);
    const path = resolve(io.cwd, file);
    const printRecords = async (state: AsyncIterable<Uint8Array>, isConsul: boolean): Promise<void> => {
      for await (const record of recordsAsJson(state, isConsul)) {
        print(io, toLine(record));
        await waitForReader(io);
      }
    };
    const printHeader = (meta: object): void => print(io, toLine({ Data: meta, Type: 'SnapshotHeader' }));
    if (isRawState(path)) {
      const meta = await readRawMeta(path);
      const head = await withErrorPrefix(EXTRACTING, () => buffer(createReadStream(path, { end: HEAD_BYTES })));
      printHeader(meta);
      await withErrorPrefix(EXTRACTING, () => printRecords(createReadStream(path), isConsulState(head)));
    } else {
      const archive = await openArchiveFile(path, file);
      printHeader((await checkArchive(archive)).meta);
      await withErrorPrefix(EXTRACTING, () => consumeArchive(archive(), systemClock, printRecords));
    }
    return EXIT.ok;
  },
});

/** Escapes the characters that Go's encoder escapes, so that the lines equal Consul's. */
function toLine(record: object): string {
  return JSON.stringify(record).replaceAll(/[<>&\u2028\u2029]/g, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
