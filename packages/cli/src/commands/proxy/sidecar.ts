import { createAgentControlPlane } from '@lictor/proxy';
import { createHostedProxy } from '@lictor/proxy/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { configSource, heading } from './config-source.ts';
import type { ProxyFlagValues } from './flags.ts';
import { type ProxySetup, setUpProxy, type StreamName } from './setup.ts';

export interface SidecarInvocation {
  readonly flags: ProxyFlagValues;
  readonly io: Io;
  readonly client: () => LictorClient;
  /** Where the banner and the log go. */
  readonly logTo: StreamName;
}

/** A single proxy or a node proxy. */
export interface DataPlane {
  /** Resolves when the data plane is ready, and rejects when it cannot start. */
  start(): Promise<void>;
  /** Drains. A second call ends the drain. */
  stop(): Promise<void>;
}

/** Runs the proxy of one service, as `runDataPlane` describes. */
export function runSidecar(invocation: SidecarInvocation, whileReady: () => Promise<number>): Promise<number | undefined> {
  const { flags, client } = invocation;
  const prepare = async ({ options, deps }: ProxySetup, banner: Io): Promise<DataPlane> => {
    const source = await withPreparationError('Error preparing configuration', () => configSource(flags, client(), banner));
    const proxy = createHostedProxy({ ...options, source }, { ...deps, controlPlane: createAgentControlPlane(client()) });
    return {
      start: () => {
        proxy.start();
        return proxy.ready;
      },
      stop: () => proxy.stop(),
    };
  };
  return runDataPlane(invocation, prepare, whileReady);
}

/**
 * Starts the data plane, calls `whileReady` when it is ready, and drains when that has resolved. A signal during the draining ends it at once.
 * @returns the exit code of `whileReady`; undefined when a signal has come before the data plane was ready
 */
export async function runDataPlane(
  { flags, io, logTo }: SidecarInvocation,
  prepare: (setup: ProxySetup, banner: Io) => Promise<DataPlane>,
  whileReady: () => Promise<number>,
): Promise<number | undefined> {
  const banner = { ...io, stdout: io[logTo] };
  const setup = setUpProxy(flags, io, logTo);
  heading(banner, 'Consul Connect proxy starting...');
  const plane = await prepare(setup, banner);
  print(banner, '');
  heading(banner, 'Log data will now stream in as it occurs:\n');
  let isDraining = false;
  const skipDrain = (): void => {
    if (isDraining) void plane.stop();
  };
  // The listener is added before the first signal, so that it can tell a duplicate of that signal from a second one.
  const forget = io.onSignal(skipDrain, ['SIGINT', 'SIGTERM']);
  try {
    const failure = await Promise.race([stopRequested(io), plane.start().catch(describeError)]);
    if (failure === undefined) io.onStarted?.();
    if (failure === undefined) return io.signal.aborted ? undefined : await whileReady();
    printError(io, `==> Failed running proxy: ${failure}`);
    // Consul exits with 0 here, but a supervisor only restarts a program that failed.
    return EXIT.failure;
  } finally {
    isDraining = true;
    await plane.stop();
    forget();
    await setup.close();
    heading(banner, 'Consul Connect proxy shutdown');
  }
}

export function stopRequested({ signal }: Io): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve(), { once: true })));
}

async function withPreparationError<T>(context: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    throw new CommandFailure(`==> ${context}: ${describeError(error)}`, EXIT.failure, { cause: error });
  }
}
