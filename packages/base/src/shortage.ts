import { isObject } from './unknown.ts';

/** Descriptors, memory, buffers, processes or threads, and room on a disk. */
const SHORTAGES: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'ENOSPC', 'EDQUOT']);

/**
 * Whether a call to the operating system has failed for lack of a resource, so that it may succeed later. An error that only has such a
 * `cause` is none, because the code that has wrapped it has decided what it means.
 */
export function isShortage(thrown: unknown): boolean {
  if (!isObject(thrown) || typeof thrown['syscall'] !== 'string') return false;
  // The functions of `node:os` give the code of the system in `info`.
  return SHORTAGES.has((isObject(thrown['info']) ? thrown['info'] : thrown)['code']);
}
