/** Returns a function whose callers join the call in progress, if there is one. */
export function shareCalls<Args extends unknown[], Result>(work: (...args: Args) => Promise<Result>): (...args: Args) => Promise<Result> {
  let running: Promise<Result> | undefined;
  return (...args) => (running ??= work(...args).finally(() => (running = undefined)));
}
