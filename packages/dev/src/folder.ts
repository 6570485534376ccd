import { readdir, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { type Clock, sleep } from '@lictor/base';
import { InputError } from '@lictor/protocol/internal';
import type { DevHost, TextInput } from './host.ts';
import { MESH_FOLDER } from './project.ts';

const POLL_MS = 200;
/** A larger file beside the project's file is another tool's data, such as a lock file. */
const MAX_LOOSE_BYTES = 256 * 1024;

/** The files that may belong to the project, each with a text that differs whenever the file was written or replaced. */
export type FolderListing = ReadonlyMap<string, string>;

/** Lists the .hcl and .json files of a project's folder and those below its `mesh`. Hidden names are skipped, because editors use them. */
export async function listFolder(folder: string): Promise<FolderListing> {
  const loose = await readdir(folder).catch(() => []);
  const nested = await readdir(join(folder, MESH_FOLDER), { recursive: true }).catch(() => []);
  const names = [...loose, ...nested.map((name) => `${MESH_FOLDER}/${name.replaceAll(sep, '/')}`)];
  const listing = new Map<string, string>();
  for (const name of names.filter((each) => /\.(?:hcl|json)$/i.test(each) && !/(?:^|\/)\./.test(each)).sort()) {
    const found = await stat(join(folder, name)).catch(() => undefined);
    if (found?.isFile() !== true || (found.size > MAX_LOOSE_BYTES && !name.includes('/'))) continue;
    listing.set(name, `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`);
  }
  return listing;
}

/**
 * Reads the listed files.
 * @param isNeeded Tells the files that must be readable from those that may belong to other tools
 * @throws InputError
 */
export async function readListed(
  listing: FolderListing,
  read: DevHost['readText'],
  isNeeded: (name: string) => boolean,
): Promise<readonly TextInput[]> {
  const texts: TextInput[] = [];
  for (const name of listing.keys()) {
    try {
      texts.push(await read(name));
    } catch (error) {
      if (!(error instanceof InputError) || isNeeded(name)) throw error;
    }
  }
  return texts;
}

/**
 * Yields each new listing once it has been the same twice, so that an editor's steps of saving count as one change. Polling sees renames,
 * links and new folders alike, also on the shared disks of containers, which send no events.
 */
export async function* followListing(
  list: () => Promise<FolderListing>,
  first: FolderListing,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<FolderListing> {
  let applied = JSON.stringify([...first]);
  let seen = applied;
  for (;;) {
    await sleep(clock, POLL_MS, signal).catch(() => undefined);
    if (signal.aborted) return;
    const listing = await list();
    const current = JSON.stringify([...listing]);
    if (current === seen && current !== applied) {
      applied = current;
      yield listing;
    }
    seen = current;
  }
}
