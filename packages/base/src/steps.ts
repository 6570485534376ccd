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
