import { constants, type Stats } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { writeFully } from './write-fully.ts';

/** The path may be a named pipe or `/dev/stdout`, at which a blocking open or write could wait forever. */
const FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK | constants.O_NOCTTY;

/** An open log file, which another program may move or delete. */
export class AppendFile {
  /** The state of the file when it was opened. */
  readonly stats: Stats;
  readonly #path: string;
  readonly #mode: number;
  readonly #handle: FileHandle;

  /** @param mode The permissions of a new file */
  static async open(path: string, mode: number): Promise<AppendFile> {
    const handle = await open(path, FLAGS, mode);
    try {
      return new AppendFile(path, mode, handle, await handle.stat());
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  private constructor(path: string, mode: number, handle: FileHandle, stats: Stats) {
    this.#path = path;
    this.#mode = mode;
    this.#handle = handle;
    this.stats = stats;
  }

  /**
   * Returns the file that has the path now, and closes this one if it is another. Log rotation therefore needs no signal. This file stays in
   * use while no new one can be opened.
   */
  async followPath(): Promise<AppendFile> {
    const found = await stat(this.#path).catch(() => undefined);
    if (found?.ino === this.stats.ino && found.dev === this.stats.dev) return this;
    const next = await AppendFile.open(this.#path, this.#mode).catch(() => this);
    if (next !== this) await this.close();
    return next;
  }

  append(bytes: Uint8Array): Promise<void> {
    return writeFully(bytes, async (rest) => (await this.#handle.write(rest)).bytesWritten);
  }

  /** Never rejects, because the descriptor is released in any case. */
  close(): Promise<void> {
    return this.#handle.close().catch(() => undefined);
  }
}
