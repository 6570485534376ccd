import { type Random, randomInteger } from '@lictor/base';

export const DISK_FAULTS = ['ENOSPC', 'ENOSPC', 'EIO', 'EIO', 'EDQUOT', 'EROFS', 'EMFILE'] as const;
export type DiskFault = (typeof DISK_FAULTS)[number];

/** What the disks of one process need from the simulation. */
export interface DiskDeps {
  readonly random: Random;
  /** Resolves after the duration of one disk operation; never if the process is killed before. */
  wait(): Promise<void>;
  /** Returns the fault of the current operation, or undefined if it succeeds. */
  takeFault(): DiskFault | undefined;
}

export function diskError(fault: DiskFault): Error {
  return Object.assign(new Error(`${fault}: disk fault`), { code: fault });
}

/** @throws the fault of the current operation, if it has one */
export function mayFail(deps: DiskDeps): void {
  const fault = deps.takeFault();
  if (fault !== undefined) throw diskError(fault);
}

/** Flips one random bit in the bytes from `from` on. */
export function flipBit(bytes: Uint8Array, random: Random, from = 0): void {
  const position = from + randomInteger(random, bytes.length - from);
  bytes[position] = (bytes[position] ?? 0) ^ (1 << randomInteger(random, 8));
}
