import type { Logger } from '@lictor/base';
import type { StreamRegistry } from '@lictor/traffic/internal';
import type { AccessLog } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import type { ConnectorDeps } from './connector.ts';

/** What the application's connections to one upstream need. */
export interface UpstreamContext extends ConnectorDeps {
  readonly registry: StreamRegistry;
  readonly stats: ListenerStats;
  readonly logger: Logger;
  readonly maxHeaderBytes?: () => number | undefined;
  /** Counts a new TCP stream in the metrics that have Envoy's names. */
  countStream(): CountedStream;
  accessLog(): AccessLog | undefined;
}
