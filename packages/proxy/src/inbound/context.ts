import type { Clock, Logger } from '@lictor/protocol';
import type { StreamRegistry } from '@lictor/traffic';
import type { IntentionAuthorizer } from '../authz/intention-authorizer.ts';
import type { AccessLog } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { ApplicationAddress } from './dial-application.ts';

/** What inbound streams need, whether they arrive in a tunnel or on a connection of their own. */
export interface InboundContext {
  readonly service: string;
  readonly authorizer: IntentionAuthorizer;
  readonly registry: StreamRegistry;
  readonly stats: ListenerStats;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly authzLogger: Logger;
  accessLog(): AccessLog | undefined;
  application(): ApplicationAddress;
  localConnectTimeoutMs(): number;
  isDraining(): boolean;
  /** Whether callers without TLS are accepted. */
  isPermissive(): boolean;
  reportPlaintextCaller(host: string): void;
}
