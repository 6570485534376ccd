import type { TrafficMeter } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol/internal';

/** Collects the counts of observed calls, and forwards them to the servers. */
export interface TrafficMeters {
  /** The meter that reports with this token. Callers must not keep it. Undefined while too many tokens have unreported counts. */
  meterOf(token: Secret): Pick<TrafficMeter, 'count' | 'add' | 'noteLoss'> | undefined;
}
