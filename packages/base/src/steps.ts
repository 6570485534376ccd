/** Work that can be paused at each `yield`, and returns its result. Pure code can so leave it to its caller when the event loop turns. */
export type Steps<T = void> = Generator<void, T, void>;

/** Runs all steps without a pause. */
export function runToEnd<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/** Like `map`, with one step for each item. */
export function* mapInSteps<Item, Result>(items: Iterable<Item>, transform: (item: Item) => Result): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    results.push(transform(item));
    yield;
  }
  return results;
}

/** Like `flatMap`, with one step for each item. */
export function* flatMapInSteps<Item, Result>(items: Iterable<Item>, transform: (item: Item) => readonly Result[]): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    for (const result of transform(item)) results.push(result);
    yield;
  }
  return results;
}

/**
 * Lets several jobs do one piece of work together. Each takes its next step, and all get its result or its error, so the work goes on when
 * the job that has begun it is preempted or cancelled.
 */
export function shareSteps<T>(steps: Steps<T>): () => Steps<T> {
  let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
  return function* () {
    while (outcome === undefined) {
      try {
        const next = steps.next();
        if (next.done === true) outcome = { value: next.value };
      } catch (error) {
        outcome = { error };
      }
      if (outcome === undefined) yield;
    }
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  };
}
