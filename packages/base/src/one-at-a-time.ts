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
