import { LOG_LEVELS, type Logger, type LogLevel, messageOf, silentMetrics, sleep } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { createStreamWriter } from '@lictor/client-agent/internal';
import { createTextLogger, jsonAccessLog, LogFile, type ProxyDeps, type ProxyOptions, ProxyThreads } from '@lictor/proxy/internal';
import { CommandFailure } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';
import { threadsFor } from '../../threads/threads.ts';
import type { ProxyFlagValues } from './flags.ts';

/** Log lines are indented by four columns, as in Consul. */
const TEXT_MARGIN = '    ';
const ACCESS_LOG_FLUSH_MS = 2000;

export type StreamName = 'stdout' | 'stderr';

/** The settings and outputs that a single proxy and a node proxy take from the same flags. */
export interface ProxySetup {
  readonly options: Omit<ProxyOptions, 'source'>;
  readonly deps: Omit<ProxyDeps, 'controlPlane'> & { readonly threads: ProxyThreads | undefined };
  /** Ends the worker threads, and writes the rest of the access log. */
  close(): Promise<void>;
}

/** @param logTo Where the log goes. @throws CommandFailure for an invalid flag */
export function setUpProxy(flags: ProxyFlagValues, io: Io, logTo: StreamName): ProxySetup {
  const { revocation, 'log-json': json, 'access-log': accessLog } = flags;
  const level = logLevel(flags['log-level']);
  if (revocation !== 'live' && revocation !== 'new-connections') {
    throw new CommandFailure(`==> -revocation must be live or new-connections, not ${JSON.stringify(revocation)}`);
  }
  const standardStreams = standardStreamsOf(io);
  const writeLine = (line: string): void => standardStreams[logTo](json ? line : `${TEXT_MARGIN}${line}`);
  const logger = createTextLogger({ name: 'proxy', level, json, clock: systemClock, writeLine });
  const threads = proxyThreads(io, logger);
  const accessLogFile = accessLog === '' || accessLog === '-' ? undefined : new LogFile(accessLog, systemClock, logger);
  const adminAddr = flags['admin-addr'] || flags['prometheus-addr'];
  return {
    options: {
      revocation,
      drainTimeoutMs: flags['drain-timeout'],
      environment: io.env,
      ...(adminAddr !== '' && { prometheusBindAddr: adminAddr }),
    },
    deps: {
      clock: systemClock,
      random: systemRandom,
      logger,
      metrics: silentMetrics,
      standardStreams,
      threads,
      ...(accessLog !== '' && { accessLog: jsonAccessLog(accessLogFile?.writeLine ?? standardStreams.stdout) }),
    },
    close: async () => {
      await threads?.stop();
      if (accessLogFile !== undefined) await Promise.race([accessLogFile.close(), sleep(systemClock, ACCESS_LOG_FLUSH_MS)]);
    },
  };
}

function proxyThreads(io: Io, logger: Logger): ProxyThreads | undefined {
  try {
    const threads = threadsFor('proxies', io);
    return threads && new ProxyThreads(threads, { clock: systemClock, logger });
  } catch (error) {
    throw new CommandFailure(`==> ${messageOf(error)}`);
  }
}

export function standardStreamsOf(io: Io): NonNullable<ProxyDeps['standardStreams']> {
  return { stdout: lineWriter(io, 'stdout'), stderr: lineWriter(io, 'stderr') };
}

/**
 * Returns a function that writes a line. The stream's writer is created at the first line, because most proxies use only one of the streams.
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
