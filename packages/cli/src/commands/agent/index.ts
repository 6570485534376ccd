import { createServiceNotifier, isGossipEncrypted, startProcessAgent } from '@lictor/agent/internal';
import { doneWithin } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { createLogHub } from '@lictor/client-agent/internal';
import type { LoadRequest, RuntimeConfig } from '@lictor/config/internal';
import { InputError, LictorError } from '@lictor/protocol/internal';
import { LogHub } from '@lictor/telemetry';
import { EXIT, printUsageError, type Subcommand } from '../../framework/command.ts';
import { parseFlags } from '../../framework/flags.ts';
import { formatHelp } from '../../framework/help.ts';
import { type Io, printError } from '../../framework/io.ts';
import { claimPidFile, removePidFile, writePidFile } from '../../framework/pid-file.ts';
import { threadsFor } from '../../threads/threads.ts';
import { autoReload } from './auto-reload.ts';
import { awaitStop } from './await-stop.ts';
import { formatBanner } from './banner.ts';
import { ConfigLoader } from './config-loader.ts';
import { createAgentFlags } from './flags.ts';
import { nodeVersionProblem, tuneGarbageCollector } from './node-runtime.ts';
import { ConfiguredWatches } from './watches.ts';

/** How long the parts of a stopped agent may take to end. */
const STOP_TIMEOUT_MS = 10_000;
/** How long writing the last log lines may take. */
const FLUSH_TIMEOUT_MS = 1_000;

const USAGE = `
Usage: {program} agent [options]

  Runs the agent until it is stopped. It runs as a client, as a server with
  -server, or as a server that keeps its data in memory with -dev. You can also
  set each option in a file: docs/reference/config.md lists them all.
`;

export const command: Subcommand = {
  handlesSignals: true,
  handlesHangup: true,
  outlives: 'any reader',
  flagNames: Object.keys(createAgentFlags().flags),
  help: (program) => formatHelp(USAGE, createAgentFlags().flags, program),
  run: async (argv, io) => {
    const { flags, request } = createAgentFlags();
    const parsed = parseFlags(flags, argv);
    if (parsed.kind !== 'parsed') {
      printUsageError(io, parsed, formatHelp(USAGE, flags, io.program));
      return EXIT.failure;
    }
    if (parsed.args.length > 0) return fail(io, `Unexpected extra arguments: [${parsed.args.join(' ')}]`);
    const problem = nodeVersionProblem(process.version);
    if (problem !== undefined) return fail(io, problem);
    return runAgent(request(parsed.values), io);
  },
};

async function runAgent(request: LoadRequest, io: Io): Promise<number> {
  const loader = new ConfigLoader(request);
  const config = tryLoad(loader, io);
  if (config === undefined) return EXIT.failure;
  const logs = io.inheritsProcess ? createLogHub(config, systemClock) : logTo(io, config);
  const logger = logs.logger('agent');
  // As in Consul, nothing but the log is printed when the log is JSON.
  if (!config.log.json) io.stdout.write(`${formatBanner(config, isGossipEncrypted(config))}\n`);
  for (const warning of config.warnings) logger.warn(warning);
  let isStarting = true;
  let isReloadDue = false;
  // Without a listener SIGHUP would end the process, also while the agent stops.
  const onHangup = (signal: NodeJS.Signals): void => {
    if (signal !== 'SIGHUP' || !isStarting) return;
    isReloadDue = true;
    logger.info('Caught', { signal: 'hangup', reload: 'once the agent has started' });
  };
  const forgetHangup = io.onSignal(onHangup, ['SIGHUP']);
  try {
    claimPidFile(config.pidFile);
    const watches = new ConfiguredWatches({ io, logger });
    // Only an agent with the setting loads the proxy's code.
    const nodeProxy = config.nodeProxy && new (await import('./node-proxy.ts')).AgentNodeProxy(io, logger.named('proxy'));
    const running = await startProcessAgent({
      config,
      logs,
      logger,
      loadConfig: (fetched) => loader.load(fetched, config.nodeId),
      onReload: (next) => {
        watches.apply(next);
        nodeProxy?.reload(next);
      },
      signal: io.signal,
      threads: threadsFor('listeners', io),
      service: createServiceNotifier(io.env['NOTIFY_SOCKET'] ?? '', logger),
    });
    isStarting = false;
    writePidFile(config.pidFile);
    io.onStarted?.();
    // V8 refuses cached code, also that of Node's own modules, once a flag has changed. So the flags come after the start.
    if (io.inheritsProcess) tuneGarbageCollector();
    io.onSignal(
      (signal) => {
        if (signal === 'SIGUSR1') io.stderr.write(running.describeMetrics());
      },
      ['SIGUSR1'],
    );
    nodeProxy?.start(running.agent);
    logger.info('Consul agent running!');
    watches.apply(config);
    const stopAutoReload = config.autoReloadConfig ? autoReload(loader, running.agent, systemClock, logger) : undefined;
    const exitCode = await awaitStop({ ...running, io, logger, isReloadDue });
    logger.info('Requesting shutdown');
    stopAutoReload?.();
    watches.stop();
    await nodeProxy?.stop();
    if (!(await doneWithin(systemClock, STOP_TIMEOUT_MS, running.stop()))) logger.error('The agent did not stop in time. Exiting');
    logger.info('Exit code', { code: exitCode });
    return exitCode;
  } catch (error) {
    logger.error('Error starting agent', { error: LictorError.from(error).message });
    return EXIT.failure;
  } finally {
    removePidFile(config.pidFile);
    forgetHangup();
    await doneWithin(systemClock, FLUSH_TIMEOUT_MS, logs.flush());
  }
}

/** Logs to the command's output, for a command that runs inside another program. */
function logTo(io: Io, config: RuntimeConfig): LogHub {
  const writer = { write: (line: string): void => io.stdout.write(line), flush: (): void => undefined };
  return new LogHub({ level: config.log.level, json: config.log.json, writers: [writer], clock: systemClock });
}

/** Returns undefined for an invalid configuration, after it has printed the error with its place. */
function tryLoad(loader: ConfigLoader, io: Io): RuntimeConfig | undefined {
  try {
    return loader.load();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    fail(io, error.detail);
    return undefined;
  }
}

function fail(io: Io, message: string): number {
  printError(io, `==> ${message}`);
  return EXIT.failure;
}
