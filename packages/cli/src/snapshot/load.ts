import { readFile } from 'node:fs/promises';
import { systemClock } from '@lictor/protocol/system';
import { type CheckedSnapshot, checkSnapshot } from '@lictor/server/internal';
import { withErrorPrefix } from '../framework/command.ts';
import { goFileError } from '../framework/data-source.ts';

/** Reads a snapshot file and checks it as a server does before it restores one, so that all commands report the same errors. */
export async function loadSnapshot(path: string, shownPath: string): Promise<CheckedSnapshot> {
  return checkArchive(await readArchiveFile(path, shownPath));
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
