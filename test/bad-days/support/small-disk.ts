import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

/** Whether this process may mount a file system. */
export const CAN_MOUNT = process.platform === 'linux' && process.getuid?.() === 0 && spawnSync('unshare', ['-m', 'true']).status === 0;

/** A tmpfs of 128 MiB, which is really full when a test fills it. */
export class SmallDisk {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=128m', 'none', folder]);
  }

  /** Takes all room but `leftBytes`. The server writes and deletes meanwhile, so the room is measured anew for each megabyte. */
  fill(leftBytes = 0): void {
    const megabyte = Buffer.alloc(2 ** 20);
    try {
      while (leftBytes === 0 || this.#freeBytes() > leftBytes) appendFileSync(join(this.#folder, 'filler'), megabyte);
    } catch (error) {
      if (leftBytes > 0 || (error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }

  free(): void {
    rmSync(join(this.#folder, 'filler'), { force: true });
  }

  unmount(): void {
    execFileSync('umount', ['-l', this.#folder]);
  }

  #freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.#folder);
    return bavail * bsize;
  }
}
