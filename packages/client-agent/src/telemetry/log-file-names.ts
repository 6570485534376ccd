import { statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

const DEFAULT_NAME = 'consul.log';
const DEFAULT_EXTENSION = '.log';

/** The paths of a log's current file and of its archives, which are named `name-<unix ns>.log`. */
export class LogFileNames {
  readonly folder: string;
  readonly current: string;
  readonly #stem: string;
  readonly #extension: string;

  /** @param path The value of `log_file`: a path, or a folder, in which the file is named `consul.log` */
  constructor(path: string) {
    const isFolder = path.endsWith('/') || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
    const name = isFolder ? DEFAULT_NAME : basename(path);
    const dot = name.lastIndexOf('.');
    this.folder = isFolder ? path : dirname(path);
    this.current = join(this.folder, name);
    this.#stem = dot < 0 ? name : name.slice(0, dot);
    this.#extension = dot < 0 ? DEFAULT_EXTENSION : name.slice(dot);
  }

  archiveAt(timeMs: number): string {
    return join(this.folder, `${this.#stem}-${timeMs}000000${this.#extension}`);
  }

  /** The existing archives, oldest first. */
  async listArchives(): Promise<string[]> {
    const isArchive = (name: string): boolean =>
      name.startsWith(`${this.#stem}-`) &&
      name.endsWith(this.#extension) &&
      /^\d{13,}$/.test(name.slice(this.#stem.length + 1, name.length - this.#extension.length));
    return (await readdir(this.folder))
      .filter(isArchive)
      .sort()
      .map((name) => join(this.folder, name));
  }

  /** The regular files that were written since that time, oldest first. @throws Error when the current file or its folder cannot be read */
  async listWrittenSince(timeMs: number): Promise<string[]> {
    const paths = [...(await this.listArchives()), this.current];
    const files = await Promise.all(paths.map(async (path) => ({ path, stats: await stat(path) })));
    return files.filter(({ stats }) => stats.isFile() && stats.mtimeMs >= timeMs).map(({ path }) => path);
  }
}
