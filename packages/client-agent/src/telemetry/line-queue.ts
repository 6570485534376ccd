import { MAX_UNREAD_BYTES } from '@lictor/base/system';
import type { LogWriter } from '@lictor/telemetry';

/** The most log text that is queued for a slow reader or disk. Further lines are dropped. */
export const MAX_WAITING_BYTES = MAX_UNREAD_BYTES;

/** Notified once when lines begin to be lost, and once when writing works again. */
export interface LossListener {
  readonly onFailed: (error: unknown) => void;
  readonly onRecovered: (lostLines: number) => void;
}

/** Writes lines to a slow destination in order and in batches. Lines that fail are lost, and later lines are tried again. */
export class LineQueue implements LogWriter {
  readonly #deliver: (lines: readonly string[]) => Promise<void>;
  readonly #listener: LossListener;
  #waiting: string[] = [];
  #waitingBytes = 0;
  #lostLines = 0;
  #isFailing = false;
  #delivery: Promise<void> | undefined;

  constructor(deliver: (lines: readonly string[]) => Promise<void>, listener: LossListener) {
    this.#deliver = deliver;
    this.#listener = listener;
  }

  write(line: string): void {
    if (this.#waitingBytes + line.length > MAX_WAITING_BYTES) {
      this.#lostLines += 1;
      return;
    }
    this.#waiting.push(line);
    this.#waitingBytes += line.length;
    this.#delivery ??= this.#deliverAll();
  }

  /** Resolves when all lines so far are written or lost. */
  flush(): Promise<void> {
    return this.#delivery ?? Promise.resolve();
  }

  async #deliverAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const lines = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      try {
        await this.#deliver(lines);
        this.#reportRecovery();
      } catch (error) {
        this.#lostLines += lines.length;
        if (!this.#isFailing) {
          this.#isFailing = true;
          this.#listener.onFailed(error);
        }
      }
    }
    this.#delivery = undefined;
  }

  #reportRecovery(): void {
    const lostLines = this.#lostLines;
    this.#lostLines = 0;
    this.#isFailing = false;
    if (lostLines > 0) this.#listener.onRecovered(lostLines);
  }
}
