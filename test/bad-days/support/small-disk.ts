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

  /** Takes all room but `leftBytes`. */
  fill(leftBytes = 0): void {
    const filler = join(this.#folder, 'filler');
    const { bavail, bsize } = statfsSync(this.#folder);
    // The server writes meanwhile, so the last megabyte is taken until nothing fits.
    execFileSync('fallocate', ['-l', String(bavail * bsize - (leftBytes || 2 ** 20)), filler]);
    if (leftBytes > 0) return;
    try {
      appendFileSync(filler, Buffer.alloc(2 ** 23));
    } catch {
      return;
    }
    throw new Error(`${this.#folder} is not full`);
  }

  free(): void {
    rmSync(join(this.#folder, 'filler'), { force: true });
  }

  unmount(): void {
    execFileSync('umount', ['-l', this.#folder]);
  }
}
