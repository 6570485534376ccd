import { setFlagsFromString } from 'node:v8';

// These functions check and tune the Node process that runs an agent.

/** Older releases have known vulnerabilities in the checks of TLS host names and client certificates. */
const MIN_VERSION = [24, 17, 0] as const;

/** Returns the message for a Node that is too old, or undefined. `version` has the form of `process.version`. */
export function nodeVersionProblem(version: string): string | undefined {
  const parts = version.replace(/^v/, '').split('.').map(Number);
  for (const [position, least] of MIN_VERSION.entries()) {
    const part = parts[position] ?? 0;
    if (part > least) return undefined;
    if (part < least)
      return `Lictor needs Node ${MIN_VERSION.join('.')} or later, this is ${version}: start it through its \`lictor\` wrapper`;
  }
  return undefined;
}

/** The first major version whose V8 is known to have the second flag below. V8 reports an unknown flag on standard error. */
const FIRST_WITH_FLAG = 26;

/**
 * Lets the heap at most double between two collections, as Go does. V8 lets it grow fourfold on a machine with much memory.
 *
 * Also makes V8 count buffers together with the heap. Without that it collects the whole heap each time that a certain number of
 * megabytes of buffers has been allocated, even when most of them are free again. Large values are copied between buffers on their way to the
 * log and to the other servers, so those collections took half of the processor time of writes of 50 kB.
 */
export function tuneGarbageCollector(nodeVersion = process.versions.node): void {
  setFlagsFromString('--heap-growing-percent=100');
  if (Number.parseInt(nodeVersion, 10) >= FIRST_WITH_FLAG) setFlagsFromString('--external-memory-accounted-in-global-limit');
}
