import type { Logger, Metrics } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { LeaderTask } from '../consensus/leader-task.ts';
import type { Consensus } from '../consensus/types.ts';

/** Tasks that run while this server leads. */
export interface LeaderTasks {
  /** Resolves when every task has been started, and at once while another server leads. */
  established(): Promise<void>;
  /** Restarts every task, because a restore has replaced the state that they work on. */
  reassertLeadership(): Promise<void>;
  /** Stops the tasks and ignores later changes of leadership. */
  stop(): void;
}

export interface RunWhileLeadingDeps {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly consensus: Pick<Consensus, 'isLeader' | 'onLeadershipChange'>;
}

/** Starts the tasks, in order, whenever this server begins to lead, and stops them when it no longer does. */
export function runWhileLeading(tasks: readonly LeaderTask[], { logger, metrics, consensus }: RunWhileLeadingDeps): LeaderTasks {
  let establishing = Promise.resolve();
  /** Counts starts and stops, so that a start ends when a later one or a stop has replaced it. */
  let generation = 0;
  const stopAll = (): void => {
    generation++;
    for (const task of tasks) task.stop();
  };
  const startAll = (): Promise<void> => {
    const own = ++generation;
    establishing = startInOrder(tasks, logger, () => generation === own);
    return establishing;
  };
  const unsubscribe = consensus.onLeadershipChange((isLeader) => {
    metrics.setGauge('server.isLeader', isLeader ? 1 : 0);
    if (isLeader) void startAll();
    else stopAll();
  });
  return {
    established: () => establishing,
    reassertLeadership: async () => {
      if (!consensus.isLeader) return;
      stopAll();
      await startAll();
    },
    stop: () => {
      unsubscribe();
      stopAll();
    },
  };
}

/** Starts the tasks in order, because later ones may read what earlier ones have written. Never rejects. */
async function startInOrder(tasks: readonly LeaderTask[], logger: Logger, isCurrent: () => boolean): Promise<void> {
  for (const task of tasks) {
    if (!isCurrent()) return;
    try {
      await task.start();
    } catch (thrown) {
      logger.error('starting a leader task failed', { error: LictorError.from(thrown) });
    }
  }
}
