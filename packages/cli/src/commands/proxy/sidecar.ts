import { createAgentControlPlane, createHostedProxy, type HandoverSockets } from '@lictor/proxy/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, describeError, EXIT } from '../../framework/command.ts';
import { type Io, print, printError, stopRequested } from '../../framework/io.ts';
import { configSource, heading } from './config-source.ts';
import type { ProxyFlagValues } from './flags.ts';
import { Handover, type HandoverSettings } from './handover/handover.ts';
import type { ServingIds } from './handover/messages.ts';
import { serveProfiles } from './pprof.ts';
import { type ProxySetup, setUpProxy, type StreamName } from './setup.ts';

export interface SidecarInvocation {
  readonly flags: ProxyFlagValues;
  readonly io: Io;
  readonly client: () => LictorClient;
  /** Where the banner and the log go. */
  readonly logTo: StreamName;
  /** Default: the process takes no part in handovers, as when it is the parent of a program. */
  readonly handover?: HandoverSettings;
}

/** A single proxy or a node proxy. */
export interface DataPlane {
  /** Resolves when the data plane is ready, and rejects when it cannot start. */
  start(): Promise<void>;
  /** Drains. A second call ends the drain. */
  stop(): Promise<void>;
  readonly serving: ServingIds;
}

/** Runs the proxy of one service, as `runDataPlane` describes. */
export function runSidecar(invocation: SidecarInvocation, whileReady: () => Promise<number>): Promise<number | undefined> {
  const { flags, client } = invocation;
  const prepare = async ({ options, deps }: ProxySetup, banner: Io, keeper?: HandoverSockets): Promise<DataPlane> => {
    const source = await configSource(flags, client(), banner).catch((cause: unknown) => {
      if (cause instanceof CommandFailure) throw cause;
      throw new CommandFailure(`==> Error preparing configuration: ${describeError(cause)}`, EXIT.failure, { cause });
    });
    const id = source.kind === 'agent' ? source.proxyId : source.config.service;
    const controlPlane = createAgentControlPlane(client());
    const proxy = createHostedProxy({ ...options, source }, { ...deps, controlPlane, sockets: keeper?.socketsOf(id) });
    return {
      start: () => {
        proxy.start();
        return proxy.ready;
      },
      stop: () => proxy.stop(),
      serving: () => (proxy.isServing ? [id] : []),
    };
  };
  return runDataPlane(invocation, prepare, whileReady);
}

/**
 * Starts the data plane, calls `whileReady` when it is ready, and drains when that has resolved or a successor serves. A signal during the draining ends it at once.
 * @returns the exit code of `whileReady`; undefined when a signal has come before the data plane was ready
 */
export async function runDataPlane(
  { flags, io, logTo, handover: settings }: SidecarInvocation,
  prepare: (setup: ProxySetup, banner: Io, keeper?: HandoverSockets) => Promise<DataPlane>,
  whileReady: () => Promise<number>,
): Promise<number | undefined> {
  const banner = { ...io, stdout: io[logTo] };
  const setup = setUpProxy(flags, io, logTo);
  heading(banner, 'Consul Connect proxy starting...');
  // A command that runs inside another program has no process of its own to replace.
  const handover = settings !== undefined && io.inheritsProcess ? new Handover(settings, io, setup.deps) : undefined;
  const plane = await prepare(setup, banner, handover?.sockets).catch((error: unknown) => {
    handover?.close();
    throw error;
  });
  const serve = (): Promise<number> =>
    handover === undefined ? whileReady() : Promise.race([whileReady(), handover.untilReplaced(plane.serving).then(() => EXIT.ok)]);
  print(banner, '');
  heading(banner, 'Log data will now stream in as it occurs:\n');
  const closeProfiles = flags['pprof-addr'] === '' ? undefined : serveProfiles(flags['pprof-addr'], setup.deps);
  let isDraining = false;
  const skipDrain = (): void => {
    if (isDraining) void plane.stop();
  };
  // The listener is added before the first signal, so that it can tell a duplicate of that signal from a second one.
  const forget = io.onSignal(skipDrain, ['SIGINT', 'SIGTERM']);
  try {
    setup.deps.threads?.start();
    const failure = await Promise.race([stopRequested(io), plane.start().catch(describeError)]);
    if (failure === undefined) io.onStarted?.();
    if (failure === undefined) return io.signal.aborted ? undefined : await serve();
    printError(io, `==> Failed running proxy: ${failure}`);
    // Consul exits with 0 here, but a supervisor only restarts a program that failed.
    return EXIT.failure;
  } finally {
    isDraining = true;
    handover?.close();
    await plane.stop();
    forget();
    closeProfiles?.();
    await setup.close();
    heading(banner, 'Consul Connect proxy shutdown');
  }
}
