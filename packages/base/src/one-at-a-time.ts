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
