/**
 * Returns a function that has `run` called soon. Several calls before that count as one, and calls during a run lead to one further run after
 * it. `run` must not throw.
 */
export function coalesce(run: () => void | Promise<void>): () => void {
  let isRequested = false;
  let isRunning = false;
  const runWhileRequested = async (): Promise<void> => {
    while (isRequested) {
      isRequested = false;
      await run();
    }
    isRunning = false;
  };
  return () => {
    isRequested = true;
    if (isRunning) return;
    isRunning = true;
    queueMicrotask(() => void runWhileRequested());
  };
}
