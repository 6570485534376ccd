import type { AgentPool } from '@lictor/api/internal';
import { backoffMs, type Clock, type Logger, type Random, sleep } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { type JoinConfig, plainAddresses } from '@lictor/config/internal';
import { joinTargets, type JoinTargetsDeps } from './join-targets.ts';

export interface RetryJoinDeps extends JoinTargetsDeps {
  readonly clock: Clock;
  /** The source of the jitter of pauses. Default: that of the operating system. */
  readonly random?: Random;
  readonly logger: Logger;
  readonly pool: Pick<AgentPool, 'join'>;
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
