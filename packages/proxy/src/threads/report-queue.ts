import type { MessagePort } from 'node:worker_threads';
import type { WorkerReport } from './messages.ts';

/** The main thread handles a batch in one turn of its event loop. */
const MAX_BATCH = 512;
export const MAX_WAITING_REPORTS = 16_384;

/** Sends a worker's reports in order, with one batch under way at a time, so that a busy main thread gets few and large messages. */
export class ReportQueue {
  readonly #port: MessagePort;
  readonly #waiting: WorkerReport[] = [];
  #isSending = false;
  #lostLines = 0;

  constructor(port: MessagePort) {
    this.#port = port;
  }

  add(report: WorkerReport): void {
    this.#waiting.push(report);
    if (this.#isSending) return;
    this.#isSending = true;
    queueMicrotask(() => this.sendNext());
  }

  /** Adds a line of a log, which is dropped while the main thread is too far behind, so that no request waits for it. */
  addLine(report: WorkerReport): void {
    if (this.#waiting.length < MAX_WAITING_REPORTS) this.add(report);
    else this.#lostLines++;
  }

  sendNext(): void {
    const batch = this.#waiting.splice(0, MAX_BATCH);
    if (this.#lostLines > 0 && this.#waiting.length === 0) {
      batch.push({ kind: 'lost', lines: this.#lostLines });
      this.#lostLines = 0;
    }
    this.#isSending = batch.length > 0;
    const connections = batch.flatMap((report) => (report.kind === 'returned' ? [report.connection] : []));
    if (this.#isSending) this.#port.postMessage(batch, connections);
  }
}
