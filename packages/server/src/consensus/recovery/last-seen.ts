import type { Clock, Logger, Timer } from '@lictor/base';
import { formatDuration, LictorError, rejected } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import { readSmallFile, writeSmallFile } from '../small-files.ts';

export interface LastSeenDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The files of the data directory. */
  readonly files: SnapshotFiles;
}

/** The same name as in Consul, whose documentation tells operators to delete this file. */
const FILE = 'server_metadata.json';
const SAVE_EVERY_MS = 3_600_000;
/** A value of `server_rejoin_age_max` that lets any server start: ten years. */
const ANY_AGE = '87600h';

/**
 * Records when this server last ran. A server that was stopped for longer than `server_rejoin_age_max` refuses to start, because the others may
 * have removed it.
 */
export class LastSeen {
  readonly #maxAgeMs: number;
  readonly #deps: LastSeenDeps;
  #timer: Timer | undefined;
  #saved = Promise.resolve();

  constructor(maxAgeMs: number, deps: LastSeenDeps) {
    this.#maxAgeMs = maxAgeMs;
    this.#deps = deps;
  }

  /** Checks the downtime, before the server starts. @throws LictorError `rejected` when the server was stopped for too long */
  async check(): Promise<void> {
    const { clock, files } = this.#deps;
    const text = await readSmallFile(files, FILE);
    if (text === undefined || clock.now() - parseLastSeenMs(text) <= this.#maxAgeMs) return;
    const age = formatDuration(this.#maxAgeMs);
    throw rejected(
      `refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max (${age}) - consider wiping your data dir, ` +
        'but only if the other servers have kept running. If all servers were off, keep the data: ' +
        `start each once with -server-rejoin-age-max=${ANY_AGE} added to its command, ` +
        `or start the compose cluster with: LICTOR_REJOIN_AGE_MAX=${ANY_AGE} docker compose up -d`,
    );
  }

  start(): void {
    if (this.#timer !== undefined) return;
    this.#save();
    this.#arm();
  }

  /** Saves the current time, if the server has started. */
  async stop(): Promise<void> {
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#timer = undefined;
    this.#save();
    await this.#saved;
  }

  #arm(): void {
    this.#timer = this.#deps.clock.setTimer(SAVE_EVERY_MS, () => {
      this.#save();
      this.#arm();
    });
  }

  #save(): void {
    const { clock, files, logger } = this.#deps;
    const text = JSON.stringify({ last_seen_unix: Math.floor(clock.now() / 1000) });
    this.#saved = this.#saved
      .then(() => writeSmallFile(files, FILE, text))
      .catch((error: unknown) => logger.error('failed to write server metadata', { error: LictorError.from(error) }));
  }
}

function parseLastSeenMs(text: string): number {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (thrown) {
    throw new LictorError('internal', `error reading server metadata: ${FILE} is damaged`, { cause: thrown });
  }
  const { last_seen_unix: seconds } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof seconds !== 'number') throw new LictorError('internal', `error reading server metadata: ${FILE} is damaged`);
  return seconds * 1000;
}
