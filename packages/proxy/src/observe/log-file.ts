import { Writable } from 'node:stream';
import { callbackify } from 'node:util';
import type { Clock, Logger } from '@lictor/base';
import { AppendFile } from '@lictor/base/system';

export const MAX_WAITING_BYTES = 8 * 1024 * 1024;
export const REOPEN_DELAY_MS = 10_000;

/** Appends the lines of an access log to a file. Lines are dropped while the disk fails or is too slow, so that no request waits for it. */
export class LogFile {
  readonly path: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #stream: Writable;
  #failedMs = Infinity;
  #lostLines = 0;

  constructor(path: string, clock: Clock, logger: Logger) {
    this.path = path;
    this.#clock = clock;
    this.#logger = logger;
    this.#stream = this.#open();
  }

  readonly writeLine = (line: string): void => {
    if (this.#stream.errored !== null && this.#clock.monotonic() >= this.#failedMs + REOPEN_DELAY_MS) this.#stream = this.#open();
    if (this.#stream.writable && this.#stream.writableLength < MAX_WAITING_BYTES) this.#stream.write(`${line}\n`);
    else this.#lostLines++;
  };

  /** Resolves when the waiting lines are written. */
  close(): Promise<void> {
    this.#reportLoss();
    return new Promise((resolve) => this.#stream.end(() => resolve()));
  }

  #open(): Writable {
    this.#failedMs = Infinity;
    let file: AppendFile | undefined;
    const open = async (): Promise<void> => {
      file = await AppendFile.open(this.path, 0o640);
      this.#reportLoss();
    };
    const append = async (lines: readonly { readonly chunk: Buffer }[]): Promise<void> => {
      file = await file?.followPath();
      await file?.append(Buffer.concat(lines.map(({ chunk }) => chunk)));
    };
    const close = async (error: Error | null): Promise<void> => {
      await file?.close();
      if (error !== null) throw error;
    };
    return new Writable({ construct: callbackify(open), writev: callbackify(append), destroy: callbackify(close) })
      .on('drain', () => this.#reportLoss())
      .on('error', (error) => {
        this.#failedMs = this.#clock.monotonic();
        this.#logger.error('access log failed', { error: error.message });
      });
  }

  #reportLoss(): void {
    if (this.#lostLines > 0) this.#logger.warn('access log lost lines', { path: this.path, lines: this.#lostLines });
    this.#lostLines = 0;
  }
}
