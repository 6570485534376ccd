import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { recordsAsJson } from '@lictor/server/internal';
import { defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { print, waitForReader } from '../../framework/io.ts';
import { isRawState, loadSnapshot, readRawMeta } from '../../snapshot/load.ts';
import { fileArgument } from './file-argument.ts';

const EXTRACTING = 'Error extracting snapshot data';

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
    const { meta, state } = isRawState(path)
      ? { meta: await readRawMeta(path), state: await withErrorPrefix(EXTRACTING, () => readFile(path)) }
      : await loadSnapshot(path, file);
    print(io, toLine({ Data: meta, Type: 'SnapshotHeader' }));
    await withErrorPrefix(EXTRACTING, async () => {
      for (const record of recordsAsJson(state)) {
        print(io, toLine(record));
        await waitForReader(io);
      }
    });
    return EXIT.ok;
  },
});

/** Escapes the characters that Go's encoder escapes, so that the lines equal Consul's. */
function toLine(record: object): string {
  return JSON.stringify(record).replaceAll(/[<>&\u2028\u2029]/g, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
