import { statfs } from 'node:fs/promises';
import type { DiskUsage } from '@lictor/protocol/internal';

/** Measures the file system that holds a folder. */
export async function measureDisk(folder: string): Promise<DiskUsage> {
  const { bsize, bavail, blocks, ffree, files } = await statfs(folder);
  // Network file systems without a limit report exbibytes.
  const safe = (count: number): number => Math.min(Math.max(0, count), Number.MAX_SAFE_INTEGER);
  return { freeBytes: safe(bavail * bsize), totalBytes: safe(blocks * bsize), freeInodes: safe(ffree), totalInodes: safe(files) };
}
