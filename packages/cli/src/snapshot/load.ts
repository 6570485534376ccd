import { createReadStream } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { systemClock } from '@lictor/base/system';
import { AGE_SIGNATURE, createArchiveDecrypter, verifyArchive } from '@lictor/server/internal';
import { CommandFailure, limitArguments, withErrorPrefix } from '../framework/command.ts';
import { goFileError, loadTextFile } from '../framework/data-source.ts';
import { stringFlag } from '../framework/flags.ts';
import type { Io } from '../framework/io.ts';

/** Returns a new stream of a file's content at each call. */
export type ArchiveFile = () => Readable;

const READ_BYTES = 512 * 1024;

export const identityFlag = stringFlag('Decrypt the snapshot with the age private key in this file, or - for standard input.', '', 'file');

/** Whether the path is that of an uncompressed state in a server's own snapshot folder. */
export function isRawState(path: string): boolean {
  return basename(path).toLowerCase() === 'state.bin';
}

/** Reads the meta.json beside an uncompressed state. */
export async function readRawMeta(statePath: string): Promise<object> {
  const text = await withErrorPrefix('Error reading meta.json from internal snapshot dir', () =>
    readFile(join(dirname(statePath), 'meta.json'), 'utf8'),
  );
  return withErrorPrefix('Error parsing meta.json from internal snapshot dir', async () => JSON.parse(text) as object);
}

/** Opens a snapshot, and decrypts it if necessary. A missing or wrong key fails here, before anything is sent to the cluster. */
export async function openArchiveFile(file: string, identity: string, io: Io): Promise<ArchiveFile> {
  const stored = await openFile(resolve(io.cwd, file), file);
  return withErrorPrefix('Error reading snapshot', async () => {
    if (!AGE_SIGNATURE.equals((await firstPart(stored())).subarray(0, AGE_SIGNATURE.length))) return stored;
    if (identity === '') throw new Error(`${file} is encrypted; pass the file with its age private key as -identity`);
    const decrypt = await createArchiveDecrypter(await loadTextFile(identity, io), systemClock);
    await firstPart(decrypt(stored()));
    return () => Readable.from(decrypt(stored()), { objectMode: false });
  });
}

async function firstPart(parts: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  for await (const part of parts) return part;
  return new Uint8Array();
}

/** A pipe can be read only once, so its content is kept in memory. */
function openFile(path: string, shownPath: string): Promise<ArchiveFile> {
  return withErrorPrefix('Error opening snapshot file', async () => {
    try {
      await using file = await open(path);
      // The start is explicit, because on macOS all streams of /dev/stdin share one position.
      if ((await file.stat()).isFile()) return () => createReadStream(path, { start: 0, highWaterMark: READ_BYTES });
      const content = await file.readFile();
      return () => Readable.from([content]);
    } catch (error) {
      throw new Error(goFileError('open', shownPath, error), { cause: error });
    }
  });
}

/** Checks a file as a server does before it restores one, so that all commands report the same errors. */
export function checkArchive(archive: ArchiveFile): ReturnType<typeof verifyArchive> {
  return withErrorPrefix('Error reading snapshot', () => verifyArchive(archive(), systemClock));
}

/** The required argument FILE. */
export function fileArgument(args: readonly string[]): string {
  const [file] = args;
  if (file === undefined) throw new CommandFailure('Missing FILE argument');
  limitArguments(args, 1);
  return file;
}
