import type { AgentPool } from '@lictor/api/internal';
import { backoffMs, type Clock, joinHostPort, type Logger, parseHostPortOr, type Random, sleep, type Timer } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { type JoinConfig, plainAddresses } from '@lictor/config/internal';
import { isServerMember } from '@lictor/protocol/internal';

export interface JoinTargetsDeps {
  /** The port of addresses without one. */
  readonly defaultPort: number;
  /**
   * Replaces discovery entries such as `provider=aws ...` by the addresses that they stand for now, and never rejects. Default: such entries
   * are ignored.
   */
  readonly discover?: (addresses: readonly string[]) => Promise<readonly string[]>;
}

export interface RetryJoinDeps extends JoinTargetsDeps {
  readonly clock: Clock;
  /** The source of the jitter of pauses. Default: that of the operating system. */
  readonly random?: Random;
  readonly logger: Logger;
  readonly pool: Pick<AgentPool, 'join'>;
}

interface FindServersDeps extends RetryJoinDeps {
  readonly pool: Pick<AgentPool, 'members' | 'onChange' | 'join'>;
  /** The configured members' addresses, `host[:port]`. */
  readonly addresses: readonly string[];
  /** The longest pause between two attempts, ms. */
  readonly intervalMs: number;
}

/** The first pause, which doubles up to the interval: agents that start together find no member at first. */
const FIRST_RETRY_MS = 1000;

/**
 * Joins the configured members: tries all of them at once until one has answered.
 * @returns false after the last attempt
 */
export async function retryJoin({ addresses, intervalMs, max }: JoinConfig, deps: RetryJoinDeps, signal: AbortSignal): Promise<boolean> {
  const { clock, random = systemRandom, logger, pool, discover } = deps;
  const usable = discover === undefined ? plainAddresses(addresses) : addresses;
  if (usable.length < addresses.length)
    logger.error('addresses with a cloud provider are not supported and are ignored', { count: addresses.length - usable.length });
  if (usable.length === 0) return true;
  for (let attempt = 1; !signal.aborted; attempt++) {
    const targets = await joinTargets(usable, deps);
    if (signal.aborted) break;
    if (attempt === 1) logger.info('Joining cluster...', { addresses: targets.join(' ') });
    const { joined, failures } = targets.length === 0 ? { joined: 0, failures: [] } : await pool.join(targets);
    // Without failures the only address was this agent's own.
    if (joined > 0 || (targets.length > 0 && failures.length === 0)) {
      logger.info('Join cluster completed. Synced with initial agents', { num_agents: joined });
      return true;
    }
    const reasons = failures.map(({ address, error }) => `${address}: ${error.message}`).join('; ') || 'No servers to join';
    if (max > 0 && attempt >= max) {
      logger.error('max join retry exhausted, exiting', { error: reasons });
      return false;
    }
    // With `retry_max` the pauses are exact, because operators multiply the two settings to get the time until the agent gives up.
    const delayMs = max > 0 ? intervalMs : Math.round(backoffMs({ firstMs: FIRST_RETRY_MS, maxMs: intervalMs }, attempt, random));
    logger.warn('Join cluster failed, will retry', { retry_interval: `${delayMs / 1000}s`, error: reasons });
    await sleep(clock, delayMs, signal).catch(() => undefined);
  }
  return true;
}

/** Returns the distinct `host:port` of the configured members, for one attempt to join them. */
export async function joinTargets(addresses: readonly string[], { defaultPort, discover }: JoinTargetsDeps): Promise<readonly string[]> {
  const found = (await discover?.(addresses)) ?? plainAddresses(addresses);
  const targets = found.map((address) => parseHostPortOr(address, defaultPort)).map(({ host, port }) => joinHostPort(host, port));
  return [...new Set(targets)];
}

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
    const servers = pool.members().filter(isServerMember);
    const targets = new Set([...named, ...servers.map(({ address }) => address)]);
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
