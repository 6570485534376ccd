import { access, constants, lstat, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { randomUuid } from '@lictor/protocol';
import { systemRandom } from '@lictor/protocol/system';

/** Creates the sink's directory. It runs before the login, so that no token is created which cannot be saved. */
export async function prepareSink(path: string): Promise<void> {
  const existing = await lstat(path).catch(() => undefined);
  if (existing !== undefined && !existing.isFile() && !existing.isSymbolicLink()) throw new Error(`${path} is not a regular file`);
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await access(dirname(path), constants.W_OK);
}

/** Replaces the file in one step, so that its readers never see a part of a token. It follows no link. */
export async function writeSink(path: string, secret: string): Promise<void> {
  const temporary = `${path}.${randomUuid(systemRandom)}.tmp`;
  try {
    await writeFile(temporary, secret, { flag: 'wx', mode: 0o600, flush: true });
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}
