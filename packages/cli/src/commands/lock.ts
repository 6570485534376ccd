import { constants } from 'node:os';
import { posix } from 'node:path';
import { doneWithin } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { type LictorClient, Lock, LockError, Semaphore } from '@lictor/sdk';
import { type ChildOptions, type RunningChild, startChild } from '../framework/child-process.ts';
import { CommandFailure, defineApiCommand, describeError, EXIT, withErrorPrefix } from '../framework/command.ts';
import { booleanFlag, durationFlag, type FlagValues, integerFlag, stringFlag } from '../framework/flags.ts';
import { serverFlags } from '../framework/http-flags.ts';
import { type Io, print, printError } from '../framework/io.ts';
import { ProcessTree } from '../framework/process-tree.ts';
import { ignoresHangup } from '../framework/signals.ts';
import { withoutLeadingSlash } from '../text/key.ts';

/** The key of a lock and the coordinating key of a semaphore, so that both on one prefix exclude each other. */
const LOCK_KEY = '.lock';
const MONITOR_RETRIES = 3;
const MONITOR_RETRY_MS = 1_000;
const KILL_GRACE_MS = 5_000;

const lockFlags = {
  ...serverFlags,
  'child-exit-code': booleanFlag('Exit with code 2 if the program fails.'),
  n: integerFlag('Let this many programs hold the lock at the same time. More than 1 makes it a semaphore. Default: 1.', 1),
  'monitor-retry': integerFlag(
    'Treat the lock as lost after more than this many failed reads in a row, 1s apart. Default: 3.',
    MONITOR_RETRIES,
  ),
  name: stringFlag('Set the name of the session. Default: a name made from the program and PREFIX.'),
  'pass-stdin': booleanFlag('Pass standard input to the program.'),
  shell: booleanFlag('Run the program in a shell ($SHELL or /bin/sh). Default: true.', true),
  timeout: durationFlag('Stop trying to acquire the lock after this time. Default: no limit.'),
  try: durationFlag('Use -timeout instead. This is its old name.'),
  verbose: booleanFlag('Print each step.'),
} as const;

type LockFlagValues = FlagValues<typeof lockFlags>;
type Locking = Lock | Semaphore;

export const command = defineApiCommand({
  usage: `
Usage: {program} lock [options] PREFIX PROGRAM...

  Acquires a lock under PREFIX, runs the program, and releases the lock when the
  program ends. If the lock is lost, the program gets SIGTERM, and 5s later
  SIGKILL.

      $ {program} lock service/backup/leader ./backup.sh
      $ {program} lock -n=3 service/workers ./work.sh
`,
  handlesSignals: true,
  handlesHangup: true,
  outlives: 'its terminal',
  flags: lockFlags,
  run: async ({ flags, args, io, client }) => {
    const timeoutMs = flags.timeout || flags.try;
    if (flags.n <= 0) throw new CommandFailure('Lock holder limit must be positive');
    const [rawPrefix, ...program] = args;
    if (rawPrefix === undefined || program.length === 0) throw new CommandFailure('Key prefix and child command must be specified');
    if (timeoutMs < 0) throw new CommandFailure('Timeout must be positive');
    if (flags['monitor-retry'] < 0) throw new CommandFailure("Number for 'monitor-retry' must be >= 0");
    const prefix = withoutLeadingSlash(rawPrefix);
    const connected = client();
    await withErrorPrefix('Error querying Consul agent', () => connected.agent.self());
    const locking = await withErrorPrefix('Lock setup failed', async () =>
      setUp(connected, prefix, program, { ...flags, timeout: timeoutMs }, io),
    );
    const logStep = (text: string): void => (flags.verbose ? print(io, text) : undefined);
    logStep('Attempting lock acquisition');
    // SIGHUP is forwarded to the program once it runs. Until then SIGHUP stops this command gracefully, so that the lock is released.
    const hangup = new AbortController();
    const stopHandlingHangups = io.onSignal(() => hangup.abort(), ignoresHangup(io.env) ? [] : ['SIGHUP']);
    const stopped = AbortSignal.any([io.signal, hangup.signal]);
    const lost = await withErrorPrefix('Lock acquisition failed', () => locking.acquire(stopped));
    if (lost === undefined) throw new CommandFailure('Shutdown triggered or timeout during lock acquisition');
    if (stopped.aborted) printError(io, 'Shutdown triggered during lock acquisition');
    const childFailed = !stopped.aborted && (await runWhileHeld(program, { lost, stopped, stopHandlingHangups }, flags, io, logStep));
    await withErrorPrefix('Lock release failed', () => locking.release());
    await cleanUp(locking, logStep);
    return flags['child-exit-code'] && childFailed ? EXIT.other : EXIT.ok;
  },
});

function setUp(client: LictorClient, prefix: string, program: readonly string[], flags: LockFlagValues, io: Io): Locking {
  const common = {
    sessionName: flags.name || `Consul lock for '${program.join(' ')}' at '${prefix}'`,
    monitorRetries: flags['monitor-retry'],
    monitorRetryMs: MONITOR_RETRY_MS,
    ...(flags.timeout > 0 ? { tryOnce: true, waitMs: flags.timeout } : {}),
  };
  if (flags.n > 1) {
    if (flags.verbose) print(io, `Setting up semaphore (limit ${flags.n}) at prefix: ${prefix}`);
    return new Semaphore(client, { ...common, prefix, limit: flags.n });
  }
  const key = posix.join(prefix, LOCK_KEY);
  if (flags.verbose) print(io, `Setting up lock at path: ${key}`);
  return new Lock(client, { ...common, key });
}

interface StopSignals {
  readonly lost: AbortSignal;
  readonly stopped: AbortSignal;
  /** Removes the command's own listener for SIGHUP. It is called once signals are forwarded to the program. */
  readonly stopHandlingHangups: () => void;
}

/** Runs the program while the lock is held. @returns true when it failed */
async function runWhileHeld(
  program: readonly string[],
  { lost, stopped, stopHandlingHangups }: StopSignals,
  flags: LockFlagValues,
  io: Io,
  logStep: (text: string) => void,
): Promise<boolean> {
  logStep('Starting handler');
  const options: ChildOptions = { shell: flags.shell, env: { CONSUL_LOCK_HELD: 'true' }, passStdin: flags['pass-stdin'] };
  if (options.passStdin) logStep('Stdin passed to handler process');
  let child: RunningChild | undefined;
  let forwarded: { readonly status: number; readonly processes: ProcessTree } | undefined;
  // This listener precedes the one that forwards the signal, which may end the shell and leave its command running.
  const forget = io.onSignal(
    (signal) => {
      forwarded = child && { status: 128 + constants.signals[signal], processes: new ProcessTree(child.pid) };
    },
    ['SIGHUP', 'SIGQUIT', 'SIGUSR2'],
  );
  try {
    child = await startChild(program, io, options);
    stopHandlingHangups();
  } catch (error) {
    forget();
    printError(io, `Error starting handler: ${describeError(error)}`);
    logStep('Child terminated, releasing lock');
    return true;
  }
  const reported = child.ended.then((failure) => {
    if (failure !== undefined) printError(io, `Error running handler: ${failure}`);
    return failure !== undefined;
  });
  const stop = AbortSignal.any([stopped, lost]);
  const outcome = await Promise.race([reported, processesAt(stop, child)]).finally(forget);
  if (typeof outcome === 'boolean') {
    if (forwarded?.status === (await child.status)) await killChild(child, forwarded.processes, logStep);
    logStep('Child terminated, releasing lock');
    return outcome;
  }
  logStep(stopped.aborted ? 'Shutdown triggered, killing child' : 'Lock lost, killing child');
  await killChild(child, outcome, logStep);
  return false;
}

/** Lists the program's processes at the moment of the abort. Just after it, a forwarded signal may end the shell that links them. */
function processesAt(stop: AbortSignal, { pid }: RunningChild): Promise<ProcessTree> {
  return new Promise((resolve) => {
    const list = (): void => resolve(new ProcessTree(pid));
    if (stop.aborted) list();
    else stop.addEventListener('abort', list, { once: true });
  });
}

/** Ends all processes of the program. A shell does not pass SIGTERM on, and its command must not go on without the lock. */
async function killChild(child: RunningChild, processes: ProcessTree, logStep: (text: string) => void): Promise<void> {
  // A third signal ends this process at once.
  const kill = (): void => processes.kill();
  process.once('exit', kill);
  logStep(`Terminating child pid ${child.pid}`);
  const hasEnded = await doneWithin(systemClock, KILL_GRACE_MS, Promise.all([processes.terminate(), child.ended]));
  process.off('exit', kill);
  if (hasEnded) return logStep('Child terminated');
  logStep(`Child did not exit after grace period of ${KILL_GRACE_MS / 1000}s`);
  logStep(`Killing child pid ${child.pid}`);
  kill();
}

async function cleanUp(locking: Locking, logStep: (text: string) => void): Promise<void> {
  try {
    await locking.destroy();
    logStep('Cleanup succeeded');
  } catch (error) {
    if (error instanceof LockError && error.code === 'in-use') logStep('Cleanup aborted, lock in use');
    else throw new CommandFailure(`Lock cleanup failed: ${describeError(error)}`);
  }
}
