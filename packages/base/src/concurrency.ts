/** Runs a task when the earlier ones have ended, with or without success. */
export type InTurn = <Value>(task: () => Promise<Value>) => Promise<Value>;

export function oneAtATime(): InTurn {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    // The result is not kept, because it may be large.
    last = Promise.allSettled([result]).then(() => undefined);
    return result;
  };
}

/** Like `oneAtATime`, for up to `limit` tasks at once. */
export function atMostAtATime(limit: number): InTurn {
  const waiting: (() => void)[] = [];
  let running = 0;
  return async (task) => {
    if (running < limit) running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) running -= 1;
      else next();
    }
  };
}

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

/** Returns a function whose callers join the call in progress, if there is one. */
export function shareCalls<Args extends unknown[], Result>(work: (...args: Args) => Promise<Result>): (...args: Args) => Promise<Result> {
  let running: Promise<Result> | undefined;
  return (...args) => (running ??= work(...args).finally(() => (running = undefined)));
}
