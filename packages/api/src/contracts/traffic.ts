import type { TrafficMeter } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol';

/** Takes the counts of calls to the servers. */
export interface TrafficMeters {
  /** The meter that reports with this token, for use at once. Undefined while too many tokens have unreported counts. */
  meterOf(token: Secret): Pick<TrafficMeter, 'count' | 'add' | 'noteLoss'> | undefined;
}
