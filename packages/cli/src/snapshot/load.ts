import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { systemClock } from '@lictor/protocol/system';
import { type CheckedSnapshot, checkSnapshot } from '@lictor/server/internal';
import { withErrorPrefix } from '../framework/command.ts';
import { goFileError } from '../framework/data-source.ts';

/** Reads a snapshot file and checks it as a server does before it restores one, so that all commands report the same errors. */
export async function loadSnapshot(path: string, shownPath: string): Promise<CheckedSnapshot> {
  return checkArchive(await readArchiveFile(path, shownPath));
}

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

export function readArchiveFile(path: string, shownPath: string): Promise<Uint8Array> {
  return withErrorPrefix('Error opening snapshot file', async () => {
    try {
      return await readFile(path);
    } catch (error) {
      throw new Error(goFileError('open', shownPath, error), { cause: error });
    }
  });
}

export function checkArchive(archive: Uint8Array): Promise<CheckedSnapshot> {
  return withErrorPrefix('Error reading snapshot', () => checkSnapshot(archive, systemClock));
}
