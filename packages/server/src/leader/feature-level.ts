import type { Timer } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { ServerDirectory } from '../cluster/directory.ts';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import type { Consensus } from '../consensus/types.ts';
import { FEATURE_LEVEL_RAISE, type RaiseFeatureLevelBody } from '../fsm/commands/system.ts';
import { featureLevelOf } from '../fsm/features.ts';

/** The time between two checks. They are needed besides the directory's notifications, which do not cover changes of Raft's membership. */
const CHECK_INTERVAL_MS = 10_000;

export interface FeatureLevelDeps extends Omit<LeaderTaskDeps, 'metrics'> {
  readonly consensus: Pick<Consensus, 'configuration'>;
  readonly directory: ServerDirectory;
}

/**
 * Raises the cluster's feature level to the highest one that all servers know (`fsm/features.ts`). It counts the members of Raft, dead ones
 * included, and the living servers that are about to join.
 */
export class FeatureLevelTask implements LeaderTask {
  /** The highest level that this server knows. */
  readonly #own: number;
  readonly #deps: FeatureLevelDeps;
  /** The level of a proposal in progress, else 0. */
  #proposed = 0;
  #timer: Timer | undefined;
  #isRunning = false;
  #unsubscribe = (): void => undefined;

  constructor(own: number, deps: FeatureLevelDeps) {
    this.#own = own;
    this.#deps = deps;
  }

  /**
   * The lowest level with which a server can take part. It includes a proposed level, so that no older server joins while the proposal is on its
   * way.
   */
  get required(): number {
    return Math.max(this.#proposed, featureLevelOf(this.#deps.reader()));
  }

  async start(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#unsubscribe = this.#deps.directory.onChange(() => void this.#check());
    await this.#check();
  }

  stop(): void {
    this.#isRunning = false;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  async #check(): Promise<void> {
    if (!this.#isRunning || this.#proposed > 0) return;
    this.#timer?.cancel();
    const level = this.#commonLevel();
    if (level > featureLevelOf(this.#deps.reader())) await this.#raise(level);
    if (!this.#isRunning || featureLevelOf(this.#deps.reader()) >= this.#own) return;
    this.#timer = this.#deps.clock.setTimer(CHECK_INTERVAL_MS, () => void this.#check());
  }

  async #raise(level: number): Promise<void> {
    const { logger } = this.#deps;
    this.#proposed = level;
    try {
      await this.#deps.propose(FEATURE_LEVEL_RAISE, { level } satisfies RaiseFeatureLevelBody);
      logger.info('all servers know the replicated features of this level: they are switched on', { level });
    } catch (thrown) {
      logger.warn('could not raise the feature level; retrying', { level, error: LictorError.from(thrown) });
    } finally {
      this.#proposed = 0;
    }
  }

  #commonLevel(): number {
    const { consensus, directory } = this.#deps;
    const members = directory.members();
    const levels = new Map(consensus.configuration().Servers.map(({ ID }) => [ID, 0]));
    for (const { id, status, featureLevel = 0 } of members) if (levels.has(id) || status === 'alive') levels.set(id, featureLevel);
    return Math.min(this.#own, ...levels.values());
  }
}
