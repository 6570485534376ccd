import { type Clock, sleep } from '@lictor/base';
import { CommandFailure } from '../../framework/command.ts';

export const CHECK_INTERVAL_MS = 10_000;

/**
 * Runs the controller with the servers' CA, and stops it when that CA changes. Its connections to the servers, the pods that it injects and
 * its gateways all depend on the CA, and a restart of the container updates them together.
 * @throws CommandFailure when `run` has ended because the CA has changed
 */
export async function runUntilCaChanges(
  readCa: () => Promise<string>,
  deps: { readonly clock: Clock; readonly signal: AbortSignal },
  run: (serverCaPem: string, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const pem = await readCa();
  const stop = new AbortController();
  const signal = AbortSignal.any([deps.signal, stop.signal]);
  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      // A restart would not help while the file is missing or empty.
      const current = await sleep(deps.clock, CHECK_INTERVAL_MS, signal)
        .then(readCa)
        .catch(() => '');
      if (current !== '' && current !== pem) stop.abort();
    }
  };
  void watch();
  try {
    await run(pem, signal);
    if (stop.signal.aborted) throw new CommandFailure("the servers' CA has changed, and the controller must restart to use it");
  } finally {
    stop.abort();
  }
}
