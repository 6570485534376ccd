import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { isObject } from '@lictor/base';
import { linesOf } from '@lictor/base/system';
import type { LictorClient } from '@lictor/sdk';
import { withDeadline } from '../../framework/deadline.ts';
import type { Io } from '../../framework/io.ts';
import { ANSWER_TIMEOUT_MS } from './capture.ts';

/** The units of systemd under which an agent usually runs. */
const UNITS = ['lictor', 'consul'];
/** The time of a log line, in text or in JSON. */
const LINE_TIME = /^(?:\{.*?"@timestamp":")?(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d))(?:"| \[[A-Z]+\] )/s;
const BATCH_LENGTH = 64 * 1024;

/**
 * Yields what the agent has logged since `sinceMs`, in batches of whole lines: from its `log_file` or else from systemd's journal. Both are read on
 * this machine, because no route has them.
 */
export async function* readPastLog(
  client: LictorClient,
  sinceMs: number,
  io: Pick<Io, 'env'>,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const { Logging } = (await withDeadline(client.clock, ANSWER_TIMEOUT_MS, signal, (limit) => client.agent.self({ signal: limit })))
    .DebugConfig;
  const logFile = isObject(Logging) && typeof Logging.LogFilePath === 'string' ? Logging.LogFilePath : '';
  let batch = '';
  for await (const line of logFile === '' ? readJournal(sinceMs, io) : readLogFiles(logFile, sinceMs)) {
    signal.throwIfAborted();
    batch += `${line}\n`;
    if (batch.length < BATCH_LENGTH) continue;
    yield batch;
    batch = '';
  }
  yield batch;
}

/**
 * Yields the lines since `sinceMs` of the files that belong to this `log_file`, oldest first. Lines without the time of a log line are left
 * out, so a path that an agent names cannot bring another kind of file into the bundle.
 * @throws Error when there is no such file
 */
async function* readLogFiles(logFile: string, sinceMs: number): AsyncGenerator<string> {
  const { LogFileNames } = await import('@lictor/client-agent/internal');
  for (const path of await new LogFileNames(logFile).listWrittenSince(sinceMs)) {
    for await (const line of linesOf(createReadStream(path))) if (Date.parse(LINE_TIME.exec(line)?.[1] ?? '') >= sinceMs) yield line;
  }
}

/** Yields the agent's lines in systemd's journal since `sinceMs`. @throws Error when journalctl is missing or fails */
async function* readJournal(sinceMs: number, { env }: Pick<Io, 'env'>): AsyncGenerator<string> {
  const args = [
    ...UNITS.map((unit) => `--unit=${unit}`),
    `--since=@${Math.floor(sinceMs / 1000)}`,
    '--output=cat',
    '--quiet',
    '--no-pager',
  ];
  const child = spawn('journalctl', args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  await once(child, 'spawn').catch((cause: unknown) => {
    throw new Error('the agent names no log_file, and journalctl cannot be started', { cause });
  });
  const exitCode = new Promise<number | null>((resolve) => child.once('close', resolve));
  try {
    yield* linesOf(child.stdout);
    if ((await exitCode) !== 0) throw new Error(`journalctl has ended with status ${await exitCode}`);
  } finally {
    child.kill();
  }
}
