import type { Timer } from '@lictor/base';
import type { AclToken } from '@lictor/protocol/internal';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import { ACL_TOKEN_REAP, hasExpired } from '../fsm/commands/acl.ts';
import { aclTokensTable, minuteOf } from '../state/tables/acl.ts';

const INTERVAL_MS = 1000;
const BATCH_SIZE = 128;
/** When the clock has jumped further than this, one scan of all tokens is cheaper than a lookup for each minute. */
const MAX_MINUTES = 24 * 60;

/** Deletes expired tokens. A new leader scans all tokens once, and afterwards looks only at tokens that expire in the current minute. */
export class TokenReaper implements LeaderTask {
  /** A secondary datacenter leaves global tokens to the primary, whose deletions it replicates. */
  readonly #scope: 'all' | 'local';
  readonly #deps: LeaderTaskDeps;
  #timer: Timer | undefined;

  constructor(scope: 'all' | 'local', deps: LeaderTaskDeps) {
    this.#scope = scope;
    this.#deps = deps;
  }

  start(): void {
    if (this.#timer === undefined) this.#schedule(-Infinity);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** @param fromMinute the first minute to look at; tokens that expired earlier have been deleted */
  #schedule(fromMinute: number): void {
    this.#timer = this.#deps.clock.setTimer(INTERVAL_MS, () => void this.#reap(fromMinute));
  }

  async #reap(fromMinute: number): Promise<void> {
    const { clock, logger } = this.#deps;
    const timer = this.#timer;
    const isCurrent = (): boolean => this.#timer === timer;
    const nowMs = clock.now();
    const ids = this.#candidates(fromMinute, minuteOf(nowMs))
      .filter((token) => hasExpired(token, nowMs) && (token.Local || this.#scope === 'all'))
      .map(({ AccessorID }) => AccessorID);
    try {
      while (ids.length > 0 && isCurrent()) await this.#deps.propose(ACL_TOKEN_REAP, { ids: ids.splice(-BATCH_SIZE) });
      if (isCurrent()) this.#schedule(minuteOf(nowMs));
    } catch (error) {
      logger.warn('could not delete expired ACL tokens; retrying', { error });
      if (isCurrent()) this.#schedule(fromMinute);
    }
  }

  #candidates(fromMinute: number, toMinute: number): AclToken[] {
    const reader = this.#deps.reader();
    if (toMinute - fromMinute > MAX_MINUTES) return [...reader.scan(aclTokensTable)];
    const minutes = Array.from({ length: toMinute - fromMinute + 1 }, (_, offset) => String(fromMinute + offset));
    return minutes.flatMap((minute) => [...reader.find(aclTokensTable, 'expiry', minute)]);
  }
}
