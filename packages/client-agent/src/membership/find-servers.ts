import type { AgentPool } from '@lictor/api/internal';
import { backoffMs, type Clock, type Logger, type Random, type Timer } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { isServerMember } from '@lictor/protocol/internal';
import { joinTargets, type JoinTargetsDeps } from './join-targets.ts';

export interface FindServersDeps extends JoinTargetsDeps {
  readonly clock: Clock;
  /** The source of the jitter of pauses. Default: that of the operating system. */
  readonly random?: Random;
  readonly logger: Logger;
  readonly pool: Pick<AgentPool, 'members' | 'onChange' | 'join'>;
  /** The configured members' addresses, `host[:port]`. */
  readonly addresses: readonly string[];
  /** The longest pause between two attempts, ms. */
  readonly intervalMs: number;
}

const FIRST_RETRY_MS = 1000;

/**
 * Looks for servers when a client agent knows none that is alive: at the configured addresses, and at the last known addresses of servers.
 * Gossip itself rarely tries failed members.
 * @returns a function that stops the search
 */
export function findServers(deps: FindServersDeps): () => void {
  const { clock, random = systemRandom, logger, pool, addresses, intervalMs } = deps;
  const backoff = { firstMs: FIRST_RETRY_MS, maxMs: intervalMs };
  let timer: Timer | undefined;
  let attempts = 0;
  let isStopped = false;
  const search = async (): Promise<void> => {
    attempts += 1;
    const named = await joinTargets(addresses, deps);
    if (isStopped) return;
    const targets = new Set([
      ...named,
      ...pool
        .members()
        .filter(isServerMember)
        .map(({ address }) => address),
    ]);
    logger.info('no server is alive; looking for one', { attempt: attempts });
    if (targets.size > 0) await pool.join([...targets]).catch((error: unknown) => logger.warn('no server was found', { error }));
    timer = undefined;
    scheduleSearch();
  };
  const scheduleSearch = (): void => {
    if (isStopped) return;
    if (pool.members().some((member) => isServerMember(member) && member.status === 'alive')) {
      timer?.cancel();
      timer = undefined;
      attempts = 0;
    } else timer ??= clock.setTimer(backoffMs(backoff, attempts + 1, random), () => void search());
  };
  const unsubscribe = pool.onChange(scheduleSearch);
  scheduleSearch();
  return () => {
    isStopped = true;
    timer?.cancel();
    unsubscribe();
  };
}
