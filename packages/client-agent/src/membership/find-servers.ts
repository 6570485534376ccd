import type { AgentPool } from '@lictor/api';
import { joinHostPort, parseHostPortOr } from '@lictor/base';
import { plainAddresses } from '@lictor/config/internal';
import type { Clock, Logger, Timer } from '@lictor/protocol';
import { isServerMember } from '@lictor/protocol/internal';

export interface FindServersDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly pool: Pick<AgentPool, 'members' | 'onChange' | 'join'>;
  /** The configured members' addresses, `host[:port]`. */
  readonly addresses: readonly string[];
  readonly defaultPort: number;
  /** The longest pause between two attempts, ms. */
  readonly intervalMs: number;
}

const FIRST_RETRY_MS = 1000;

/**
 * Looks for servers when a client agent knows none that is alive: at the configured addresses, and at the last known addresses of servers.
 * Gossip itself rarely tries failed members.
 * @returns a function that stops the search
 */
export function findServers({ clock, logger, pool, addresses, defaultPort, intervalMs }: FindServersDeps): () => void {
  const named = plainAddresses(addresses)
    .map((address) => parseHostPortOr(address, defaultPort))
    .map(({ host, port }) => joinHostPort(host, port));
  let timer: Timer | undefined;
  let attempts = 0;
  let isStopped = false;
  const look = async (): Promise<void> => {
    attempts += 1;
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
    follow();
  };
  const follow = (): void => {
    if (isStopped) return;
    if (pool.members().some((member) => isServerMember(member) && member.status === 'alive')) {
      timer?.cancel();
      timer = undefined;
      attempts = 0;
    } else timer ??= clock.setTimer(Math.min(intervalMs, FIRST_RETRY_MS * 2 ** attempts), () => void look());
  };
  const unsubscribe = pool.onChange(follow);
  follow();
  return () => {
    isStopped = true;
    timer?.cancel();
    unsubscribe();
  };
}
