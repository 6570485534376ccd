import { type Random, randomInteger, randomItem } from '@lictor/base';
import type { SnapshotFile, SnapshotFiles } from '@lictor/raft/internal';
import { type DiskDeps, diskError, flipBit, mayFail } from './disk-deps.ts';

interface Inode {
  bytes: Buffer;
  /** The content that survives any power cut. */
  synced: Buffer;
  /** A byte that a failed sync has lost. As on Linux, reads still return it, and later syncs succeed without writing it. */
  lostAt?: number | undefined;
}

const READ_BYTES = 16 * 1024;

/** A folder of a machine. File contents are durable after a sync of the file, and names after a sync of the folder. */
export class VirtualFiles {
  readonly #names = new Map<string, Inode>();
  readonly #durableNames = new Map<string, Inode>();

  /** Opens the folder for one process. */
  open(deps: DiskDeps): SnapshotFiles {
    return {
      list: async () => {
        await deps.wait();
        return [...this.#names.keys()];
      },
      sizeOf: (name) => Promise.resolve(this.#get(name).bytes.length),
      read: (name, offset) => readParts(() => this.#get(name), offset, deps),
      open: (name, keepBytes) => this.#open(name, keepBytes, deps),
      rename: async (from, to) => {
        const inode = this.#get(from);
        await deps.wait();
        this.#names.set(to, inode);
        this.#names.delete(from);
        this.#syncFolder();
      },
      remove: async (name) => {
        await deps.wait();
        this.#names.delete(name);
      },
    };
  }

  crash(random: Random): void {
    // The system may have written the folder without a sync.
    const survivors = new Map(random.float() < 0.5 ? this.#names : this.#durableNames);
    this.#names.clear();
    for (const [name, inode] of survivors) {
      const bytes = tornBytes(inode, random);
      this.#names.set(name, { bytes, synced: bytes });
    }
    this.#syncFolder();
  }

  wipe(): void {
    this.#names.clear();
    this.#durableNames.clear();
  }

  /** Flips one bit in a random durable snapshot. Returns its name, or undefined if there is none. */
  flip(random: Random): string | undefined {
    const names = [...this.#durableNames.keys()].filter((name) => name.startsWith('snapshot-')).sort();
    const name = randomItem(random, names);
    const inode = name === undefined ? undefined : this.#durableNames.get(name);
    if (name === undefined || inode === undefined || inode.synced.length === 0) return undefined;
    const bytes = Buffer.from(inode.synced);
    flipBit(bytes, random);
    inode.bytes = bytes;
    inode.synced = bytes;
    return name;
  }

  async #open(name: string, keepBytes: number, deps: DiskDeps): Promise<SnapshotFile> {
    await deps.wait();
    mayFail(deps);
    const inode: Inode = this.#names.get(name) ?? { bytes: Buffer.alloc(0), synced: Buffer.alloc(0) };
    inode.bytes = inode.bytes.subarray(0, keepBytes);
    if (keepBytes <= (inode.lostAt ?? 0)) inode.lostAt = undefined;
    this.#names.set(name, inode);
    let isOpen = true;
    const mustBeOpen = (): void => {
      if (!isOpen) throw Object.assign(new Error('EBADF: file closed'), { code: 'EBADF' });
    };
    return {
      append: async (bytes) => {
        mustBeOpen();
        mayFail(deps);
        inode.bytes = Buffer.concat([inode.bytes, bytes]);
        await Promise.resolve();
      },
      sync: async () => {
        mustBeOpen();
        const { bytes } = inode;
        await deps.wait();
        const fault = deps.takeFault();
        if (fault !== undefined && bytes.length > inode.synced.length) inode.lostAt = bytes.length - 1;
        if (fault !== undefined) throw diskError(fault);
        inode.synced =
          inode.lostAt === undefined ? bytes : Buffer.from(bytes).fill(~(bytes[inode.lostAt] ?? 0), inode.lostAt, inode.lostAt + 1);
      },
      close: () => {
        isOpen = false;
        return Promise.resolve();
      },
    };
  }

  #syncFolder(): void {
    this.#durableNames.clear();
    for (const [name, inode] of this.#names) this.#durableNames.set(name, inode);
  }

  #get(name: string): Inode {
    const inode = this.#names.get(name);
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: no such file, ${name}`), { code: 'ENOENT' });
    return inode;
  }
}

/** Keeps a random part of the unsynced data, possibly with a flipped bit. */
function tornBytes({ bytes, synced }: Inode, random: Random): Buffer {
  if (bytes === synced) return bytes;
  if (bytes.length < synced.length) return random.float() < 0.5 ? bytes : synced;
  const torn = Buffer.from(bytes.subarray(0, synced.length + randomInteger(random, bytes.length - synced.length + 1)));
  if (torn.length > synced.length && random.float() < 0.3) flipBit(torn, random, synced.length);
  return torn;
}

/** A file that is removed during the read is still read to its end. */
async function* readParts(inodeOf: () => Inode, offset: number, deps: DiskDeps): AsyncGenerator<Uint8Array> {
  await deps.wait();
  const { bytes } = inodeOf();
  for (let at = offset; at < bytes.length; at += READ_BYTES) {
    if (at > offset) await deps.wait();
    yield bytes.subarray(at, at + READ_BYTES);
  }
}
