import type { Clock, Logger, Random } from '@lictor/base';

/** What every part of the agent needs that waits, retries and logs. */
export interface CommonDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}
