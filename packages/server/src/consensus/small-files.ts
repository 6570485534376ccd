import { decodeText, LictorError, TextEncodingError } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';

const MAX_BYTES = 1024 * 1024;

/**
 * Reads a text file. Returns undefined when it does not exist.
 * @throws LictorError when it is too large, or in an unsupported text encoding
 */
export async function readSmallFile(files: SnapshotFiles, name: string): Promise<string | undefined> {
  if (!(await files.list()).includes(name)) return undefined;
  if ((await files.sizeOf(name)) > MAX_BYTES) throw new LictorError('internal', `${name} is too large`);
  const parts: Uint8Array[] = [];
  for await (const part of files.read(name, 0)) parts.push(part);
  try {
    // peers.json may come from an editor that saves it as UTF-16 or with a byte order mark.
    return decodeText(Buffer.concat(parts));
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error;
    throw new LictorError('invalid-argument', `${name}: ${error.message}`, { cause: error });
  }
}

/** Replaces the file; it is complete and durable when this resolves. */
export async function writeSmallFile(files: SnapshotFiles, name: string, text: string): Promise<void> {
  const file = await files.open(`${name}.tmp`, 0);
  try {
    await file.append(Buffer.from(text));
    await file.sync();
  } finally {
    await file.close();
  }
  await files.rename(`${name}.tmp`, name);
}
