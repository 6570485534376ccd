import { createReadStream, existsSync } from 'node:fs';
import { appendFile, mkdir, open, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type Pack, pack } from 'tar-stream';

export const ARCHIVE_EXTENSION = '.tar.gz';
const MAX_FILE_MIB = 256;
const FILE_MODE = 0o600;

/** The folder of a capture, which only its owner can read. Data goes to the disk as it arrives, so that even a killed command leaves it. */
export class Bundle {
  readonly #folder: string;
  readonly #sizes = new Map<string, number>();

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Creates the folder. @throws Error when the folder or its archive exists, because archiving would delete the folder's earlier files */
  static async create(folder: string, willArchive: boolean): Promise<Bundle> {
    if (existsSync(folder)) throw new Error(`output directory already exists: ${folder}`);
    if (willArchive && existsSync(folder + ARCHIVE_EXTENSION)) throw new Error(`archive already exists: ${folder}${ARCHIVE_EXTENSION}`);
    await mkdir(dirname(folder), { recursive: true });
    await mkdir(folder, { mode: 0o700 });
    return new Bundle(folder);
  }

  get isEmpty(): boolean {
    return this.#sizes.size === 0;
  }

  async append(name: string, text: string): Promise<void> {
    const path = join(this.#folder, name);
    const size = (this.#sizes.get(name) ?? 0) + Buffer.byteLength(text);
    if (size > MAX_FILE_MIB * 2 ** 20) throw new Error(`the file has reached its limit of ${MAX_FILE_MIB} MiB`);
    if (!this.#sizes.has(name)) await mkdir(dirname(path), { recursive: true });
    await appendFile(path, text, { mode: FILE_MODE });
    this.#sizes.set(name, size);
  }

  /** Replaces the folder with an archive of it. After a failure the folder stays. */
  async archive(): Promise<void> {
    const path = this.#folder + ARCHIVE_EXTENSION;
    const file = await open(path, 'wx', FILE_MODE);
    const tar = pack();
    try {
      await Promise.all([pipeline(tar, createGzip(), file.createWriteStream({ flush: true })), this.#addFiles(tar)]);
    } catch (error) {
      tar.destroy();
      await rm(path, { force: true });
      throw error;
    }
    await rm(this.#folder, { recursive: true });
  }

  async #addFiles(tar: Pack): Promise<void> {
    for (const name of [...this.#sizes.keys()].toSorted()) {
      const path = join(this.#folder, name);
      const { size, mtime } = await stat(path);
      await pipeline(createReadStream(path), tar.entry({ name: `${basename(this.#folder)}/${name}`, size, mtime, mode: FILE_MODE }));
    }
    tar.finalize();
  }
}

/** Formats a time as in the names of Consul's bundles: `2026-01-02T15-04-05Z`. */
export function timeInName(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
}
