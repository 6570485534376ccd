import { createHash } from 'node:crypto';
import { type Clock, messageOf } from '@lictor/base';
import { joinParts, verifyArchive } from '../fsm/snapshot/archive.ts';
import { createArchiveCipher } from '../fsm/snapshot/encryption.ts';
import type { SnapshotDestination } from './types.ts';

export interface StoreDeps {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly encryptTo?: readonly string[];
  /** Is called for each part that is written or read back. */
  readonly onProgress: () => void;
}

/**
 * Stores an archive, and proves that the stored copy can be restored: it has the same bytes, and they decode as they would for a restore.
 * A copy without that proof is deleted, because it would later take the place of a good one among those that are kept.
 * @returns The size of the archive.
 * @throws Error that names the copy and the cause
 */
export async function storeVerified(
  destination: SnapshotDestination,
  name: string,
  archive: AsyncIterable<Uint8Array>,
  deps: StoreDeps,
): Promise<number> {
  const { clock, signal, encryptTo = [] } = deps;
  const cipher = await createArchiveCipher(encryptTo, clock);
  const written = new DigestedStream(cipher.encrypt(archive), deps);
  try {
    await (destination.putStream?.(name, written, signal) ?? destination.put(name, await joinParts(written, clock), signal));
  } finally {
    void written.close();
  }
  try {
    const copy = new DigestedStream(await destination.get(name, signal), deps);
    const [verified] = await Promise.allSettled([verifyArchive(cipher.decrypt(copy), clock)]);
    // A difference explains why the copy does not decode, so it is reported first.
    await requireSameBytes(copy, written);
    if (verified.status === 'rejected') throw verified.reason;
  } catch (cause) {
    // The failed verification is the error to report.
    await destination.delete(name, signal).catch(() => undefined);
    throw new Error(`${destination.locate(name)} failed its verification: ${messageOf(cause)}`, { cause });
  }
  return written.bytes;
}

async function requireSameBytes(copy: DigestedStream, written: DigestedStream): Promise<void> {
  if ((await copy.digest()) === (await written.digest())) return;
  throw new Error(copy.bytes < written.bytes ? `it has only ${copy.bytes} of ${written.bytes} bytes` : 'it differs from what was written');
}

/** Passes a stream on, and counts and hashes it. A reader that stops early leaves it open for `digest`. */
class DigestedStream implements AsyncIterable<Uint8Array> {
  bytes = 0;
  readonly #hash = createHash('sha256');
  readonly #parts: AsyncGenerator<Uint8Array>;
  #failure: { readonly error: unknown } | undefined;

  constructor(source: AsyncIterable<Uint8Array>, deps: StoreDeps) {
    this.#parts = this.#read(source, deps);
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    return { next: () => this.#parts.next() };
  }

  async close(): Promise<void> {
    await this.#parts.return(undefined).catch(() => undefined);
  }

  /** Reads the rest. @throws the error of the source */
  async digest(): Promise<string> {
    while ((await this.#parts.next()).done !== true);
    if (this.#failure !== undefined) throw this.#failure.error;
    return this.#hash.digest('hex');
  }

  async *#read(source: AsyncIterable<Uint8Array>, { signal, onProgress }: StoreDeps): AsyncGenerator<Uint8Array> {
    try {
      for await (const part of source) {
        signal.throwIfAborted();
        this.#hash.update(part);
        this.bytes += part.length;
        onProgress();
        yield part;
      }
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }
}
