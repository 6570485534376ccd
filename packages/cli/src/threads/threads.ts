import { systemThreads, type Threads } from '@lictor/base/system';
import type { Io } from '../framework/io.ts';
import type { ThreadProgram } from './programs.ts';

/** A thread's garbage is short-lived, and V8's default would let it grow to 48 MiB and more. */
const YOUNG_GENERATION_MIB = 12;

/**
 * Returns the worker threads that run a program. A command inside another program's process has none.
 * @throws Error when `LICTOR_THREADS` is malformed
 */
export function threadsFor(program: ThreadProgram, io: Io, defaultMax?: number): Threads | undefined {
  if (!io.inheritsProcess) return undefined;
  const entry = new URL(import.meta.url.endsWith('.ts') ? './thread-main.ts' : './thread-main.js', import.meta.url);
  const limits = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB };
  return systemThreads({ entry, program, setting: io.env.LICTOR_THREADS, defaultMax, limits });
}
