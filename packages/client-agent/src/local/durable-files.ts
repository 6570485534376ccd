import { constants } from 'node:fs';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

/** The number of concurrent writes. */
const CONCURRENCY = 16;

interface Batch extends PromiseWithResolvers<void> {
  readonly files: Map<string, string | null>;
}

/**
 * Replaces and removes small files durably without blocking the event loop. Changes that arrive during one batch form the next, and each
 * batch syncs a folder once.
 *
 * 1. When `settled` resolves, all earlier changes are on disk. After a crash each file has its old or its new content.
 * 2. A later change of a file replaces an earlier one that has not been written yet.
 */
export class DurableFiles {
  #running: Batch | undefined;
  #waiting: Batch | undefined;

  put(file: string, text: string): void {
    this.#queue().files.set(file, text);
  }

  remove(file: string): void {
    this.#queue().files.set(file, null);
  }

  /** The text that a file will have after all changes: null when it is removed, undefined without a pending change. */
  peek(file: string): string | null | undefined {
    const waiting = this.#waiting?.files.get(file);
    return waiting === undefined ? this.#running?.files.get(file) : waiting;
  }

  /** Resolves when all changes so far are on disk. @throws the error of a failed write; others of its batch may be on disk */
  settled(): Promise<void> {
    return (this.#waiting ?? this.#running)?.promise ?? Promise.resolve();
  }

  #queue(): Batch {
    if (this.#waiting === undefined) {
      const batch: Batch = { files: new Map(), ...Promise.withResolvers<void>() };
      this.#waiting = batch;
      // A failed batch without a waiting caller must not be an unhandled rejection.
      batch.promise.catch(() => undefined);
      // The batch starts in a microtask, so that it contains all files of a registration.
      if (this.#running === undefined) queueMicrotask(() => this.#next());
    }
    return this.#waiting;
  }

  #next(): void {
    const batch = this.#waiting;
    this.#waiting = undefined;
    this.#running = batch;
    if (batch === undefined) return;
    const written = writeAll(batch.files).finally(() => this.#next());
    void written.then(batch.resolve, batch.reject);
  }
}

async function writeAll(files: ReadonlyMap<string, string | null>): Promise<void> {
  const changes = [...files];
  const folders = new Set(changes.map(([file]) => dirname(file)));
  for (const folder of folders) await mkdir(folder, { recursive: true, mode: 0o700 });
  let next = 0;
  const work = async (): Promise<void> => {
    for (let change = changes[next++]; change !== undefined; change = changes[next++]) {
      const [file, text] = change;
      if (text === null) await rm(file, { force: true });
      else await replace(file, text);
    }
  };
  // A failed batch waits for its other writes, because the next batch may use the same temporary files.
  const results = await Promise.allSettled(Array.from({ length: Math.min(CONCURRENCY, changes.length) }, work));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  for (const folder of folders) await syncFolder(folder);
}

/** Writes a temporary file, syncs it and renames it. */
async function replace(file: string, text: string): Promise<void> {
  const temporary = `${file}.tmp`;
  const handle = await open(temporary, constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC, 0o600);
  try {
    await handle.writeFile(text);
    await handle.datasync();
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
}

async function syncFolder(folder: string): Promise<void> {
  // Some platforms cannot open folders; the rename is atomic there too.
  await using handle = await open(folder, 'r').catch(() => undefined);
  await handle?.sync();
}
