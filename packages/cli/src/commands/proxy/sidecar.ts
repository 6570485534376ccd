import { createStreamWriter } from '@lictor/client-agent/internal';
import { LOG_LEVELS, type LogLevel, silentMetrics, sleep } from '@lictor/protocol';
import { systemClock, systemRandom } from '@lictor/protocol/system';
import { createAgentControlPlane, createProxy, createTextLogger, jsonAccessLog, type Proxy } from '@lictor/proxy';
import { LogFile } from '@lictor/proxy/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { configSource, heading } from './config-source.ts';
import type { ProxyFlagValues } from './flags.ts';

/** Log lines are indented by four columns, as in Consul. */
const TEXT_MARGIN = '    ';
const ACCESS_LOG_FLUSH_MS = 2000;

type StreamName = 'stdout' | 'stderr';

export interface SidecarInvocation {
  readonly flags: ProxyFlagValues;
  readonly io: Io;
  readonly client: () => LictorClient;
  /** Where the banner and the log go. */
  readonly logTo: StreamName;
}

/**
 * Starts the proxy, calls `whileReady` when it is ready, and drains when that has resolved. A signal during the draining ends it at once.
 * @returns the exit code of `whileReady`; undefined when a signal has come before the proxy was ready
 */
export async function runSidecar(invocation: SidecarInvocation, whileReady: () => Promise<number>): Promise<number | undefined> {
  const { io, logTo } = invocation;
  const banner = { ...io, stdout: io[logTo] };
  const { proxy, accessLogFile } = await prepareProxy(invocation, banner);
  print(banner, '');
  heading(banner, 'Log data will now stream in as it occurs:\n');
  let isDraining = false;
  const skipDrain = (): void => {
    if (isDraining) void proxy.stop();
  };
  // The listener is added before the first signal, so that it can tell a duplicate of that signal from a second one.
  const forget = io.onSignal(skipDrain, ['SIGINT', 'SIGTERM']);
  proxy.start();
  try {
    const failure = await Promise.race([stopRequested(io), proxy.ready.catch(describeError)]);
    if (failure === undefined) return io.signal.aborted ? undefined : await whileReady();
    printError(io, `==> Failed running proxy: ${failure}`);
    // Consul exits with 0 here, but a supervisor only restarts a program that failed.
    return EXIT.failure;
  } finally {
    isDraining = true;
    await proxy.stop();
    forget();
    if (accessLogFile !== undefined) await Promise.race([accessLogFile.close(), sleep(systemClock, ACCESS_LOG_FLUSH_MS)]);
    heading(banner, 'Consul Connect proxy shutdown');
  }
}

export function stopRequested({ signal }: Io): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve(), { once: true })));
}

async function prepareProxy(
  { flags, io, client, logTo }: SidecarInvocation,
  banner: Io,
): Promise<{ readonly proxy: Proxy; readonly accessLogFile: LogFile | undefined }> {
  const { revocation, 'log-json': json, 'access-log': accessLog } = flags;
  const level = logLevel(flags['log-level']);
  if (revocation !== 'live' && revocation !== 'new-connections') {
    throw new CommandFailure(`==> -revocation must be live or new-connections, not ${JSON.stringify(revocation)}`);
  }
  heading(banner, 'Consul Connect proxy starting...');
  const source = await withPreparationError('Error preparing configuration', () => configSource(flags, client(), banner));
  const standardStreams = { stdout: lineWriter(io, 'stdout'), stderr: lineWriter(io, 'stderr') };
  const writeLine = (line: string): void => standardStreams[logTo](json ? line : `${TEXT_MARGIN}${line}`);
  const logger = createTextLogger({ name: 'proxy', level, json, clock: systemClock, writeLine });
  const accessLogFile = accessLog === '' || accessLog === '-' ? undefined : new LogFile(accessLog, systemClock, logger);
  const adminAddr = flags['admin-addr'] || flags['prometheus-addr'];
  const proxy = createProxy(
    {
      source,
      revocation,
      drainTimeoutMs: flags['drain-timeout'],
      environment: io.env,
      ...(adminAddr !== '' && { prometheusBindAddr: adminAddr }),
    },
    {
      controlPlane: createAgentControlPlane(client()),
      clock: systemClock,
      random: systemRandom,
      logger,
      metrics: silentMetrics,
      standardStreams,
      ...(accessLog !== '' && { accessLog: jsonAccessLog(accessLogFile?.writeLine ?? standardStreams.stdout) }),
    },
  );
  return { proxy, accessLogFile };
}

/**
 * Returns a function that writes a line. The stream's writer is created at the first line, because creating it changes a terminal's mode.
 */
function lineWriter(io: Io, name: StreamName): (line: string) => void {
  let writer: { write(text: string): void } | undefined;
  return (line) => {
    writer ??= io.inheritsProcess ? createStreamWriter(name === 'stdout' ? 1 : 2) : io[name];
    writer.write(`${line}\n`);
  };
}

function logLevel(text: string): LogLevel {
  const lower = text.toLowerCase();
  const level = LOG_LEVELS.find((known) => known === lower);
  if (level === undefined) {
    throw new CommandFailure(`==> Invalid log level: ${text}. Valid log levels are: [TRACE DEBUG INFO WARN ERROR]`);
  }
  return level;
}

async function withPreparationError<T>(context: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    throw new CommandFailure(`==> ${context}: ${describeError(error)}`, EXIT.failure, { cause: error });
  }
}
