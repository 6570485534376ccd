import { type Command, EXIT } from './command.ts';
import type { Io } from './io.ts';

const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2', 'SIGCONT', 'SIGWINCH'] as const;
/** The number of signals that end the process at once. The first one asks the command to stop, and the second one to stop without waiting. */
const SIGNALS_UNTIL_EXIT = 3;
/** Repeated signals within this time count once: under npm, Ctrl-C arrives from the terminal and from npm. */
const REPEAT_MS = 200;
const DEBUGGER_CHECKS_MS = [100, 1_000, 5_000];
const DEBUGGER_FLAG = /--inspect(?:-brk|-wait)?(?![\w-])/;

/** Replaces the defaults of Node that no command wants. */
export function setDefaultSignals(): void {
  // Without a listener, SIGUSR1 opens Node's debugger to every local user. The flag --disable-sigusr1 would also hide it from the agent.
  ignore('SIGUSR1');
  if (ignoresHangup()) ignore('SIGHUP');
}

/** Sets what each signal does to a long-running command. The command can add its own listeners with `Io.onSignal`. */
export function handleSignals({ handlesHangup, outlives }: Command, stop: AbortController): void {
  closeUnwantedDebugger();
  // A SIGUSR2 that is meant for a machine's proxies must not kill its agent, and Go programs ignore it too.
  if (outlives === 'any reader') ignore('SIGUSR2');
  let count = 0;
  const onStop = (signal: NodeJS.Signals): void => {
    count += 1;
    if (count >= SIGNALS_UNTIL_EXIT) process.exit(EXIT.failure);
    stop.abort(new Error(`received ${signal}`));
  };
  onSignal(withoutRepeats(onStop), handlesHangup || ignoresHangup() ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGHUP']);
}

export const onSignal: Io['onSignal'] = (listener, signals = FORWARDED_SIGNALS) => {
  const once = withoutRepeats(listener);
  // Every SIGHUP counts, because the files may have changed since the reload that the last one has caused.
  const heard = (signal: NodeJS.Signals): void => (signal === 'SIGHUP' ? listener(signal) : once(signal));
  for (const name of signals) process.on(name, heard);
  return () => {
    for (const name of signals) process.removeListener(name, heard);
  };
};

function ignore(signal: NodeJS.Signals): void {
  process.on(signal, () => undefined);
}

/** Node resets the signals that `nohup` has set to be ignored. The `lictor` script records it in this variable. */
export function ignoresHangup(env: Io['env'] = process.env): boolean {
  return env.LICTOR_IGNORES_HANGUP === '1';
}

/** A SIGUSR1 that arrived while Node itself was starting has opened the debugger already. One that `--inspect` has opened stays. */
function closeUnwantedDebugger(): void {
  if (!process.features.inspector || DEBUGGER_FLAG.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '))) return;
  const inspector = process.getBuiltinModule('node:inspector');
  const close = (): void => {
    if (inspector.url() !== undefined) inspector.close();
  };
  close();
  // Node acts on one signal up to three times, from its event loop and from another thread, so the debugger can open again.
  setImmediate(close);
  for (const delayMs of DEBUGGER_CHECKS_MS) setTimeout(close, delayMs).unref();
}

function withoutRepeats(listener: (signal: NodeJS.Signals) => void): (signal: NodeJS.Signals) => void {
  const heardAtMs = new Map<NodeJS.Signals, number>();
  return (signal) => {
    const previousMs = heardAtMs.get(signal) ?? Number.NEGATIVE_INFINITY;
    heardAtMs.set(signal, performance.now());
    if (performance.now() - previousMs > REPEAT_MS) listener(signal);
  };
}
