import { type Backoff, backoffMs, type Clock, type Cursor, followQuery, type Logger, messageOf, type Random, sleep } from '@lictor/base';
import type { ProxySnapshot, ProxySnapshotRequest } from '@lictor/protocol/internal';
import { tokenRefusalOf } from '@lictor/sdk/internal';
import { type SnapshotConsumer, SnapshotFeed } from '@lictor/traffic/internal';
import type { ControlPlane, Read, Reading } from './control-plane.ts';

interface SnapshotEvents extends Omit<SnapshotConsumer, 'request'> {
  /** The agent has no snapshot stream, because it is a Consul agent or one of Lictor's first release. No snapshot follows. */
  onUnsupported(): void;
}

export interface WatchDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when the agent begins to refuse the token. The next value means that it accepts the token again. */
  readonly onDenied?: (reason: string) => void;
}

/** When a read returns sooner than this without a change, the next one is delayed, so that the loop cannot spin. */
const MIN_ROUND_MS = 10;

/** Polling interval for reads that cannot block. A connection that a new intention denies must end within a second. */
const POLL_MS = 500;

/** The retry backoff of Consul's watches: 5 s times the square of the number of failures, up to 3 minutes. */
const RETRY: Backoff = { firstMs: 5000, maxMs: 180_000, growth: 'square' };
/** The pause after a denial does not grow, so that a permission that is granted again takes effect soon. */
const DENIED_RETRY_MS = 2000;

/**
 * Reads repeatedly until aborted and passes each new value to `onValue`. While the agent is unreachable, `onValue` is not called, so the
 * caller keeps the last good value. Each failed read is logged, and a lasting denial once.
 */
export function watch<T>(name: string, read: Read<T>, deps: WatchDeps, signal: AbortSignal, onValue: (value: T) => void): void {
  void run(name, read, deps, signal, onValue);
}

async function run<T>(name: string, read: Read<T>, deps: WatchDeps, signal: AbortSignal, onValue: (value: T) => void): Promise<void> {
  const { clock, random, logger } = deps;
  let outageFailures = 0;
  let denial: string | undefined;
  let hasValue = false;

  // `onValue` is called inside the query, so that an error which it throws is logged and retried like a failed read.
  const ask = async (cursor: Cursor | undefined): Promise<Reading<T>> => {
    const reading = await read(cursor?.toString(), signal);
    signal.throwIfAborted();
    if (outageFailures > 0) logger.info('agent is back', { watch: name });
    outageFailures = 0;
    denial = undefined;
    hasValue = true;
    if (reading.cursor !== cursor) onValue(reading.value);
    return reading;
  };
  const onFailure = (error: unknown, failures: number): number => {
    const reason = tokenRefusalOf(error);
    const retryMs = reason === undefined ? backoffMs(RETRY, ++outageFailures, random) : DENIED_RETRY_MS;
    if (reason === undefined) logFailure(name, error, retryMs, hasValue && failures === 1, logger);
    else if (reason !== denial) {
      denial = reason;
      logFailure(name, reason, retryMs, false, logger);
      deps.onDenied?.(reason);
    }
    return retryMs;
  };

  const query = { ask, onFailure, cursorOf: ({ cursor }: Reading<T>) => cursor, idleIntervalMs: MIN_ROUND_MS };
  for await (const { answer } of followQuery(query, clock, signal)) {
    if (answer.isUnindexed === true) await sleep(clock, POLL_MS, signal).catch(() => undefined);
  }
}

function logFailure(name: string, error: unknown, retryMs: number, hasValue: boolean, logger: Logger): void {
  const message = messageOf(error);
  const note = hasValue ? { note: 'serving with the last good data' } : {};
  logger.error('Watch errored', { type: name, error: message, retry: `${Math.round(retryMs / 1000)}s`, ...note });
}

/** Feeds a proxy with the snapshots of its control plane until aborted. */
export function followSnapshots(
  request: ProxySnapshotRequest,
  { controlPlane, clock, random, logger }: WatchDeps & { readonly controlPlane: ControlPlane },
  signal: AbortSignal,
  events: SnapshotEvents,
): void {
  const read = controlPlane.readSnapshots?.(request);
  if (read === undefined) return events.onUnsupported();
  let hasSnapshots = false;
  const open = async function* (_: ProxySnapshotRequest, streamSignal: AbortSignal): AsyncGenerator<ProxySnapshot> {
    let reading = await read(undefined, streamSignal);
    for (; reading.value !== undefined; reading = await read(reading.cursor, streamSignal)) {
      hasSnapshots = true;
      yield reading.value;
    }
    if (hasSnapshots) throw new Error('the agent no longer sends snapshots: restart the proxy');
    feed.close();
    events.onUnsupported();
  };
  const refusalOf = controlPlane.refusalOf?.bind(controlPlane) ?? tokenRefusalOf;
  const feed = new SnapshotFeed({ source: { open, refusalOf }, clock, random, logger }, { ...events, request: () => request });
  signal.addEventListener('abort', () => feed.close(), { once: true });
  feed.open();
}
