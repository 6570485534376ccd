import { resolve } from 'node:path';
import { printable } from '@lictor/base';
import { formatDuration, Secret } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, describeError, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { booleanFlag, durationFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { clientConfig } from '../../framework/http-flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { ARCHIVE_EXTENSION, Bundle, timeInName } from './bundle.ts';
import { ANSWER_TIMEOUT_MS, type Capture, runCapture } from './capture.ts';
import { readPastLog } from './past-log.ts';
import { redactedJson } from './redact.ts';
import { parseTargets, TARGETS } from './targets.ts';

const MIN_DURATION_MS = 10_000;
const MIN_INTERVAL_MS = 5_000;

export const command = defineApiCommand({
  usage: `
Usage: {program} debug [options]

  Watches an agent for some time and writes what it sees into an archive. An
  interrupt ends the recording early and still writes the archive.

      $ {program} debug -duration=1m -interval=20s
      $ {program} debug -capture=logs -capture=raft -archive=false

  With ACLs the token needs agent:read and operator:read. What the agent refuses
  is reported and left out. Tokens and keys are hidden, but the archive has the
  names and addresses of nodes and services: read it before you pass it on.

  See docs/reference/diagnosis.md.
`,
  handlesSignals: true,
  flags: {
    archive: booleanFlag('Pack the folder into a .tar.gz file. Default: true.', true),
    capture: listFlag(`Record only this target: ${TARGETS.join(', ')}. May be repeated.`, 'target'),
    duration: durationFlag('Record for this long, at least 10s. Default: 5m.', 300_000),
    interval: durationFlag('Capture profiles and state this often, at least 5s. Default: 30s.', 30_000),
    output: stringFlag("Write to this path, without .tar.gz. Default: the program's name, -debug- and the time.", '', 'path'),
    since: durationFlag(
      "Include logs going back this long, from the agent's log file or the journal of this machine. -duration then defaults to 10s.",
    ),
  },
  run: async ({ flags, given, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure('==> debug: Too many arguments provided, expected 0');
    const durationMs = flags.since > 0 && !given.has('duration') ? MIN_DURATION_MS : flags.duration;
    const intervalMs = given.has('interval') ? flags.interval : Math.min(flags.interval, durationMs);
    const folder = flags.output.replace(/(?<=.)\/+$/, '') || `${io.program}-debug-${timeInName(client().clock.now())}`;
    const { targets, version, bundle } = await withErrorPrefix('==> Capture validation failed', async () => {
      validateTimes(durationMs, intervalMs, flags.since);
      return {
        targets: parseTargets(flags.capture),
        version: await readVersion(client(), io),
        bundle: await Bundle.create(resolve(io.cwd, folder), flags.archive),
      };
    });
    const output = flags.archive ? folder + ARCHIVE_EXTENSION : folder;
    const times = { Interval: formatDuration(intervalMs), Duration: formatDuration(durationMs) };
    print(io, '==> Starting debugger and capturing static information...');
    for (const [name, value] of Object.entries({ 'Agent Version': version, ...times, Output: output, Capture: targets.join(', ') })) {
      print(io, `${name.padStart(18)}: '${value}'`);
    }

    const { token = '' } = clientConfig(flags, io);
    const ownToken = token instanceof Secret ? token.reveal() : token;
    const pastLog = flags.since > 0 ? readPastLog(client(), client().clock.now() - flags.since, io, io.signal) : undefined;
    const failures = await record({ client: client(), bundle, targets, durationMs, intervalMs, ownToken, pastLog, signal: io.signal }, io);
    const exitCode = bundle.isEmpty ? EXIT.failure : EXIT.ok;
    const index = { Version: 1, AgentVersion: version, ...times, Targets: targets, Interrupted: io.signal.aborted, Failures: failures };
    await withErrorPrefix(`==> Archive creation failed, and the files stay in ${folder}`, async () => {
      await bundle.append('index.json', redactedJson(index, ownToken));
      if (flags.archive) await bundle.archive();
    });
    print(io, `    Saved debug archive: ${output}`);
    return exitCode;
  },
});

function validateTimes(durationMs: number, intervalMs: number, sinceMs: number): void {
  if (sinceMs < 0) throw new Error('since must not be negative');
  if (durationMs < MIN_DURATION_MS) throw new Error(`duration must be at least ${formatDuration(MIN_DURATION_MS)}`);
  if (intervalMs < MIN_INTERVAL_MS) throw new Error(`interval must be at least ${formatDuration(MIN_INTERVAL_MS)}`);
  if (durationMs < intervalMs)
    throw new Error(`duration (${formatDuration(durationMs)}) must be longer than interval (${formatDuration(intervalMs)})`);
}

/** Returns the agent's version. A denied read is no error, because the token may still have the permissions for other targets. */
async function readVersion(client: LictorClient, io: Io): Promise<string> {
  try {
    return (
      (await withDeadline(client.clock, ANSWER_TIMEOUT_MS, io.signal, (signal) => client.agent.self({ signal }))).Config.Version ??
      'unknown'
    );
  } catch (cause) {
    if (cause instanceof ApiError && cause.body.startsWith('Permission denied')) return 'unknown';
    throw new Error(`error querying target agent: ${describeError(cause)}`, { cause });
  }
}

/** Runs the capture and prints its progress. @returns the failures, each of them once */
async function record(capture: Omit<Capture, 'onInterval' | 'onFailure'>, io: Io): Promise<string[]> {
  const failures = new Set<string>();
  await runCapture({
    ...capture,
    onInterval: (position) => print(io, `==> Captured interval ${position + 1}`),
    onFailure: (target, message) => {
      const failure = `${target}: ${printable(message)}`;
      if (!failures.has(failure)) printError(io, `==> Unable to capture ${failure}`);
      failures.add(failure);
    },
  });
  return [...failures];
}
