import type { Readable } from 'node:stream';
import { sleep } from '@lictor/base';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { type Bundle, timeInName } from './bundle.ts';
import { redact, redactedJson } from './redact.ts';
import { READ_EACH_INTERVAL, READ_ONCE, type Reading, type Target } from './targets.ts';

export const ANSWER_TIMEOUT_MS = 15_000;
const REOPEN_MS = 1_000;
const MAX_LINE_LENGTH = 2 ** 20;
/** The longest duration of a profile that an agent accepts. */
const MAX_PROFILE_MS = 300_000;
const HEAP_SHARE = 0.2;

export interface Capture {
  readonly client: LictorClient;
  readonly bundle: Bundle;
  readonly targets: readonly Target[];
  readonly durationMs: number;
  readonly intervalMs: number;
  readonly ownToken: string;
  /** The agent's earlier log, in batches of whole lines. Default: none. */
  readonly pastLog?: AsyncIterable<string> | undefined;
  /** Ends the capture early. */
  readonly signal: AbortSignal;
  readonly onInterval: (position: number) => void;
  readonly onFailure: (target: Target, message: string) => void;
}

/** Fills the bundle. Never rejects: a target that fails is reported, and the others go on. */
export async function runCapture(capture: Capture): Promise<void> {
  const { client, targets } = capture;
  await saveReadings(capture, READ_ONCE, '');
  if (targets.every((target) => target === 'host' || target === 'agent' || target === 'members')) return;
  const ended = new AbortController();
  const signal = AbortSignal.any([capture.signal, ended.signal]);
  await Promise.all([
    saveStream({ ...capture, signal }, 'logs', 'consul.log', () => client.agent.monitor({ logLevel: 'trace', signal })),
    saveStream({ ...capture, signal }, 'metrics', 'metrics.json', async () =>
      client.http.expectOk(await client.http.stream('GET', '/v1/agent/metrics/stream', { signal })),
    ),
    savePastLog(capture),
    saveIntervals(capture).finally(() => ended.abort()),
  ]);
}

async function saveIntervals(capture: Capture): Promise<void> {
  const { clock } = capture.client;
  const endMs = clock.monotonic() + capture.durationMs;
  for (let position = 0; clock.monotonic() < endMs && !capture.signal.aborted; position++) {
    const folder = `${timeInName(clock.now())}/`;
    const lengthMs = Math.min(capture.intervalMs, endMs - clock.monotonic());
    await Promise.all([
      saveReadings(capture, READ_EACH_INTERVAL, folder),
      saveProfiles(capture, folder, lengthMs),
      pause(capture, lengthMs),
    ]);
    if (!capture.signal.aborted) capture.onInterval(position);
  }
}

async function saveReadings(capture: Capture, readings: readonly Reading[], folder: string): Promise<void> {
  const { client, bundle, ownToken } = capture;
  const save = async ({ target, file, read }: Reading): Promise<void> => {
    const warn = (message: string): void => capture.onFailure(target, message);
    const answer = await withDeadline(client.clock, ANSWER_TIMEOUT_MS, capture.signal, (signal) => read(client, signal, warn));
    await bundle.append(folder + file, redactedJson(answer, ownToken));
  };
  await Promise.all(readings.map((reading) => attempt(capture, reading.target, () => save(reading))));
}

/**
 * Saves a heap profile and then a CPU profile within one interval, because the agent takes one profile at a time. Consul takes one profile
 * for the whole duration, which an interrupt would lose. Both profiles name functions, and contain no data of the process.
 */
function saveProfiles(capture: Capture, folder: string, lengthMs: number): Promise<void> {
  const { client, bundle } = capture;
  const save = async (kind: string, file: string, share: number): Promise<void> => {
    const profileMs = Math.min(Math.ceil(lengthMs * share), MAX_PROFILE_MS);
    const { text } = await withDeadline(client.clock, profileMs + ANSWER_TIMEOUT_MS, capture.signal, (signal) =>
      client.http.text('GET', `/debug/pprof/${kind}`, { parameters: { seconds: String(profileMs / 1000) }, signal }),
    );
    await bundle.append(folder + file, text);
  };
  return attempt(capture, 'pprof', async () => {
    await save('heap', 'heap.heapprofile', HEAP_SHARE);
    await save('profile', 'profile.cpuprofile', 1 - HEAP_SHARE);
  });
}

function savePastLog(capture: Capture): Promise<void> {
  return attempt(capture, 'logs', async () => {
    for await (const lines of capture.pastLog ?? []) await capture.bundle.append('past.log', redact(lines, capture.ownToken));
  });
}

/** Appends a stream to a file, and opens it again after a restart of the agent. It stops when the agent refuses or the file is full. */
function saveStream(capture: Capture, target: Target, file: string, open: () => Promise<Readable>): Promise<void> {
  return attempt(capture, target, async () => {
    while (!capture.signal.aborted) {
      for await (const lines of wholeLines(open)) await capture.bundle.append(file, redact(lines, capture.ownToken));
      if (!capture.signal.aborted) capture.onFailure(target, `the stream broke, so ${file} has a gap`);
      await pause(capture, REOPEN_MS);
    }
  });
}

/**
 * Yields whole lines until the stream ends or breaks, because `redact` would miss a secret that is split between two chunks.
 * @throws ApiError when the agent refuses the stream
 */
async function* wholeLines(open: () => Promise<Readable>): AsyncGenerator<string> {
  let rest = '';
  try {
    for await (const chunk of (await open()).setEncoding('utf8') as AsyncIterable<string>) {
      const end = chunk.lastIndexOf('\n') + 1;
      if (end > 0) yield rest + chunk.slice(0, end);
      rest = end > 0 ? chunk.slice(end) : rest + chunk;
      if (rest.length > MAX_LINE_LENGTH) return;
    }
  } catch (error) {
    if (error instanceof ApiError && error.status < 500) throw error;
  }
}

async function attempt({ targets, signal, onFailure }: Capture, target: Target, save: () => Promise<void>): Promise<void> {
  if (!targets.includes(target)) return;
  try {
    await save();
  } catch (error) {
    if (signal.aborted) return;
    const isOff = target === 'pprof' && error instanceof ApiError && error.status === 404;
    onFailure(target, isOff ? 'an agent without ACLs needs enable_debug = true for profiles' : describeError(error));
  }
}

function pause({ client, signal }: Capture, delayMs: number): Promise<void> {
  return sleep(client.clock, delayMs, signal).catch(() => undefined);
}
