import { type Clock, isObject, type Logger, type Timer } from '@lictor/base';
import { LictorError, type RaftStats } from '@lictor/protocol/internal';
import type { LogEnd, ServerSample } from './types.ts';

/** How often servers are asked for their status, as in Consul. */
export const PROBE_INTERVAL_MS = 2000;
/** The time limit of a probe. A later answer is ignored, because it no longer shows the current status. */
const PROBE_TIMEOUT_MS = 2000;

/** A server to ask for its Raft status. */
export interface ProbeTarget {
  readonly id: string;
  readonly name: string;
  /** `ip:port`. */
  readonly rpcAddress: string;
}

export interface ProbeDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** All servers except this one. */
  readonly targets: () => readonly ProbeTarget[];
  /** The current end of the leader's log. */
  readonly leaderEnd: () => LogEnd | undefined;
  readonly fetchStats: (target: ProbeTarget, signal: AbortSignal) => Promise<RaftStats>;
}

/** Asks the other servers for their Raft status at intervals, with at most one call to each at a time. */
export class Probes {
  readonly #deps: ProbeDeps;
  readonly #onRound: () => void;
  readonly #samples = new Map<string, ServerSample>();
  readonly #asking = new Set<string>();
  #timer: Timer | undefined;
  #stopping = new AbortController();

  /** `onRound` is called when all servers have answered or timed out. */
  constructor(deps: ProbeDeps, onRound: () => void) {
    this.#deps = deps;
    this.#onRound = onRound;
  }

  get samples(): ReadonlyMap<string, ServerSample> {
    return this.#samples;
  }

  start(): void {
    if (this.#timer !== undefined) return;
    this.#stopping = new AbortController();
    this.#arm();
    void this.#round();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#stopping.abort();
  }

  #arm(): void {
    this.#timer = this.#deps.clock.setTimer(PROBE_INTERVAL_MS, () => {
      this.#arm();
      void this.#round();
    });
  }

  async #round(): Promise<void> {
    const targets = this.#deps.targets();
    const known = new Set(targets.map(({ id }) => id));
    for (const id of this.#samples.keys()) if (!known.has(id)) this.#samples.delete(id);
    const { signal } = this.#stopping;
    await Promise.all(targets.filter(({ id }) => !this.#asking.has(id)).map((target) => this.#ask(target, signal)));
    if (!signal.aborted) this.#onRound();
  }

  /** Resolves when the server has answered or timed out. */
  async #ask(target: ProbeTarget, signal: AbortSignal): Promise<void> {
    const { clock, leaderEnd, fetchStats } = this.#deps;
    const end = leaderEnd();
    const { expired, cancel } = deadline(clock, signal);
    this.#asking.add(target.id);
    const answered = fetchStats(target, expired)
      .then((answer) => {
        const stats = parseRaftStats(answer);
        if (!expired.aborted) this.#samples.set(target.id, { stats, takenMs: clock.monotonic(), leaderEnd: end });
      })
      .catch((error: unknown) => this.#deps.logger.debug('a server did not answer with its Raft status', { server: target.name, error }))
      .finally(() => this.#asking.delete(target.id));
    await Promise.race([answered, aborted(expired)]);
    cancel();
  }
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** A signal that aborts after `PROBE_TIMEOUT_MS`, or earlier with `signal`. */
function deadline(clock: Clock, signal: AbortSignal): { readonly expired: AbortSignal; readonly cancel: () => void } {
  const controller = new AbortController();
  const onAbort = (): void => controller.abort();
  const timer = clock.setTimer(PROBE_TIMEOUT_MS, onAbort);
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  return {
    expired: controller.signal,
    cancel: () => {
      timer.cancel();
      signal.removeEventListener('abort', onAbort);
    },
  };
}

/** Checks the status that another server has sent. @throws LictorError `invalid-argument` */
export function parseRaftStats(value: unknown): RaftStats {
  const fields = isObject(value) ? value : {};
  const { id, state, lastContactMs, logFault, freeDiskBytes, isOutOfMemory, isReadReplica } = fields;
  if (typeof id !== 'string') throw unreadable('id');
  if (!isState(state)) throw unreadable('state');
  const count = (name: string): number => {
    const number = fields[name];
    if (typeof number === 'number' && Number.isSafeInteger(number) && number >= 0) return number;
    throw unreadable(name);
  };
  return {
    id,
    state,
    term: count('term'),
    lastLogIndex: count('lastLogIndex'),
    lastLogTerm: count('lastLogTerm'),
    commitIndex: count('commitIndex'),
    appliedIndex: count('appliedIndex'),
    lastSnapshotIndex: count('lastSnapshotIndex'),
    lastSnapshotTerm: count('lastSnapshotTerm'),
    // msgpack turns undefined into null.
    lastContactMs: lastContactMs === null || lastContactMs === undefined ? undefined : contact(lastContactMs),
    numPeers: count('numPeers'),
    ...(typeof logFault === 'string' && { logFault }),
    ...(typeof freeDiskBytes === 'number' && { freeDiskBytes }),
    ...(isOutOfMemory === true && { isOutOfMemory }),
    ...(isReadReplica === true && { isReadReplica }),
  };
}

function contact(value: unknown): number {
  if (typeof value === 'number' && value >= 0) return value;
  throw unreadable('lastContactMs');
}

function isState(value: unknown): value is RaftStats['state'] {
  return value === 'Leader' || value === 'Follower' || value === 'Candidate' || value === 'Shutdown';
}

function unreadable(field: string): LictorError {
  return new LictorError('invalid-argument', `invalid Raft status from a server: ${field}`);
}
