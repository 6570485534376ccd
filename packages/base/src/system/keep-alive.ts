const INTERVAL_MS = 2 ** 31 - 1;

/** Keeps Node from exiting until `work` has settled. The timers of a `Clock` do not, so a program would end during a pause between retries. */
export function keepProcessAlive<T>(work: Promise<T>): Promise<T> {
  const handle = setInterval(() => undefined, INTERVAL_MS);
  return work.finally(() => clearInterval(handle));
}
