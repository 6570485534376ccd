import { mkdir, open, rename, rm } from 'node:fs/promises';
import type { Clock } from '@lictor/base';
import { AppendFile } from '@lictor/base/system';
import type { LogWriter } from '@lictor/telemetry';
import { LineQueue, type LossListener } from './line-queue.ts';
import { LogFileNames } from './log-file-names.ts';

export interface LogFileOptions {
  /** The value of `log_file`: a path, or a folder, in which the file is named `consul.log`. */
  readonly path: string;
  /** 0 means no limit. */
  readonly rotateBytes: number;
  /** 0 means the default, a day. */
  readonly rotateDurationMs: number;
  /** The number of old files to keep; 0 means all, -1 none. */
  readonly maxFiles: number;
  /** The permissions of a new file. Default: 0o640. */
  readonly mode?: number;
  readonly clock: Clock;
  readonly listener: LossListener;
  /** Called once when the file cannot be renamed, or an old one cannot be deleted. The log then continues to grow. */
  readonly onRotationFailed: (error: unknown) => void;
}

const DEFAULT_MODE = 0o640;
const DEFAULT_ROTATE_MS = 24 * 3_600_000;
/** The pause after a failed write, during which lines are lost, so that a full disk is not tried for each of them. */
const RETRY_MS = 1_000;

interface CurrentFile {
  readonly handle: AppendFile;
  readonly startedMs: number;
  sizeBytes: number;
}

/**
 * The agent's log file. The current file always has the plain name. When it is too large or too old, it is renamed to `name-<unix ns>.log`,
 * as in Consul (https://developer.hashicorp.com/consul/docs/agent/config/cli-flags#_log_file).
 */
export class RotatingLogFile implements LogWriter {
  readonly #options: LogFileOptions;
  readonly #names: LogFileNames;
  readonly #queue: LineQueue;
  #current: CurrentFile | undefined;
  #failedAtMs = Number.NEGATIVE_INFINITY;
  #mayEndInsideLine = false;
  #lastArchiveMs = 0;
  #hasRotationFailed = false;

  constructor(options: LogFileOptions) {
    this.#options = options;
    this.#names = new LogFileNames(options.path);
    this.#queue = new LineQueue((lines) => this.#write(lines), options.listener);
  }

  write(line: string): void {
    this.#queue.write(line);
  }

  flush(): Promise<void> {
    return this.#queue.flush();
  }

  /** Writes the queued lines and closes the file. A later line opens it again. */
  async close(): Promise<void> {
    await this.flush();
    const file = this.#current;
    this.#current = undefined;
    await file?.handle.close();
  }

  async #write(lines: readonly string[]): Promise<void> {
    const { clock } = this.#options;
    if (clock.monotonic() - this.#failedAtMs < RETRY_MS) throw new Error('the log file could not be written a moment ago');
    try {
      for (let position = 0; position < lines.length; ) position = await this.#writeSome(lines, position);
    } catch (error) {
      this.#failedAtMs = clock.monotonic();
      this.#mayEndInsideLine = true;
      const failed = this.#current;
      this.#current = undefined;
      await failed?.handle.close();
      throw error;
    }
  }

  /** Writes lines from `position` until the file is full. @returns the position of the first line for the next file */
  async #writeSome(lines: readonly string[], position: number): Promise<number> {
    const { rotateBytes } = this.#options;
    let file = (this.#current ??= await this.#open(true));
    const handle = await file.handle.followPath();
    if (handle !== file.handle) file = this.#current = this.#describe(handle);
    if (this.#isDue(file)) file = this.#current = await this.#rotate(file);
    const limitBytes = rotateBytes > 0 ? rotateBytes : Number.POSITIVE_INFINITY;
    let end = position;
    let text = '';
    do {
      const line = lines[end++] ?? '';
      text += line;
      file.sizeBytes += Buffer.byteLength(line);
    } while (end < lines.length && file.sizeBytes < limitBytes);
    // A full disk takes a part of a line, which would also spoil the first line after it.
    const isInsideLine = this.#mayEndInsideLine && file.handle.stats.isFile() && !(await endsWithLine(this.#names.current));
    await file.handle.append(Buffer.from(isInsideLine ? `\n${text}` : text));
    this.#mayEndInsideLine = false;
    return end;
  }

  #isDue({ handle, sizeBytes, startedMs }: CurrentFile): boolean {
    const { rotateBytes, rotateDurationMs, clock } = this.#options;
    if (sizeBytes === 0 || !handle.stats.isFile()) return false;
    const maxAgeMs = rotateDurationMs > 0 ? rotateDurationMs : DEFAULT_ROTATE_MS;
    return (rotateBytes > 0 && sizeBytes >= rotateBytes) || clock.now() - startedMs >= maxAgeMs;
  }

  /** Opens the file to append to it. */
  async #open(isFirst: boolean): Promise<CurrentFile> {
    const { mode = DEFAULT_MODE } = this.#options;
    if (isFirst) {
      await mkdir(this.#names.folder, { recursive: true });
      await this.#prune();
    }
    return this.#describe(await AppendFile.open(this.#names.current, mode));
  }

  #describe(handle: AppendFile): CurrentFile {
    const { size, birthtimeMs } = handle.stats;
    return { handle, sizeBytes: size, startedMs: size > 0 && birthtimeMs > 0 ? birthtimeMs : this.#options.clock.now() };
  }

  /** Rotates the file. When its folder is not writable, the file continues to grow. */
  async #rotate(file: CurrentFile): Promise<CurrentFile> {
    try {
      await this.#archive();
    } catch (error) {
      this.#rotationFailed(error);
      return { handle: file.handle, sizeBytes: 0, startedMs: this.#options.clock.now() };
    }
    this.#current = undefined;
    await file.handle.close();
    await this.#prune();
    return this.#open(false);
  }

  #rotationFailed(error: unknown): void {
    if (!this.#hasRotationFailed) this.#options.onRotationFailed(error);
    this.#hasRotationFailed = true;
  }

  async #archive(): Promise<void> {
    // Two files in one millisecond need different names.
    this.#lastArchiveMs = Math.max(Math.round(this.#options.clock.now()), this.#lastArchiveMs + 1);
    await rename(this.#names.current, this.#names.archiveAt(this.#lastArchiveMs));
  }

  async #prune(): Promise<void> {
    const { maxFiles } = this.#options;
    if (maxFiles === 0) return;
    try {
      const archives = await this.#names.listArchives();
      const surplus = archives.slice(0, Math.max(0, archives.length - Math.max(0, maxFiles)));
      await Promise.all(surplus.map((path) => rm(path, { force: true })));
    } catch (error) {
      this.#rotationFailed(error);
    }
  }
}

async function endsWithLine(path: string): Promise<boolean> {
  const handle = await open(path, 'r');
  try {
    const { size } = await handle.stat();
    return size === 0 || (await handle.read(Buffer.alloc(1), 0, 1, size - 1)).buffer.toString() === '\n';
  } finally {
    await handle.close();
  }
}
