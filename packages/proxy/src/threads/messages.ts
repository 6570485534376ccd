import type { LogFields, LogLevel } from '@lictor/base';
import type { DetachedSocket } from '@lictor/base/system';
import type { Decision } from '@lictor/mesh/internal';
import type { ProxySnapshotChange, TrafficReport } from '@lictor/protocol/internal';
import type { TableMemory } from '@lictor/traffic/internal';
import type { ProxyConfig } from '../config/types.ts';
import type { AccessRecord } from '../observe/access-log.ts';
import type { StandardStreams } from '../observe/central-access-log.ts';
import type { ProxyOptions } from '../options.ts';
import type { ThreadMetrics } from './thread-metrics.ts';

// A replica is the copy of a proxy that serves connections in a worker thread. Messages arrive in the order in which they were sent, so a
// replica never gets a connection before the rules that the main thread had when it accepted it.

/** What never changes during the life of a replica. */
export interface ReplicaSettings {
  readonly service: string;
  readonly options: ProxyOptions;
  readonly instanceId: string;
  readonly hasAccessLog: boolean;
  /** Whether an uncaught error ends only this proxy, as in a node proxy, and not the thread. */
  readonly isContained: boolean;
}

export type ReplicaCommand =
  | { readonly kind: 'update'; readonly config: ProxyConfig | undefined; readonly change: ProxySnapshotChange }
  | { readonly kind: 'token-refused'; readonly reason: string }
  | { readonly kind: 'serve'; readonly listener: string; readonly id: number; readonly connection: DetachedSocket }
  /** Asks for one connection in `every` to be shed. */
  | { readonly kind: 'shed'; readonly every: number }
  | { readonly kind: 'measure' }
  | { readonly kind: 'drain'; readonly isShared: boolean }
  | { readonly kind: 'close' };

/** From the main thread to a worker. `proxy` numbers the proxies of the process. */
export type WorkerCommand =
  | { readonly kind: 'start'; readonly memory: TableMemory }
  | { readonly kind: 'open'; readonly proxy: number; readonly settings: ReplicaSettings }
  /** The last batch of reports has been handled. */
  | { readonly kind: 'next' }
  | (ReplicaCommand & { readonly proxy: number });

/** The output of a replica's traffic, which the main thread writes or counts. */
export type ReplicaOutput =
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly names: readonly string[];
      readonly message: string;
      readonly fields: LogFields;
    }
  | { readonly kind: 'line'; readonly stream: keyof StandardStreams; readonly line: string }
  | { readonly kind: 'access'; readonly record: AccessRecord }
  | { readonly kind: 'audited'; readonly decision: Decision }
  | { readonly kind: 'plaintext'; readonly host: string };

export type ReplicaEvent =
  /** Names all listeners whose connections the replica can serve now. */
  | { readonly kind: 'listeners'; readonly listeners: readonly string[] }
  /** Gives back a connection, as if its client had just opened it. `connection-closed` follows for its `id`. */
  | { readonly kind: 'returned'; readonly listener: string; readonly id: number; readonly connection: DetachedSocket }
  | { readonly kind: 'traffic'; readonly report: TrafficReport }
  | { readonly kind: 'metrics'; readonly metrics: ThreadMetrics }
  | { readonly kind: 'fault'; readonly error: Error }
  | { readonly kind: 'drained' }
  | { readonly kind: 'closed' };

/** From a worker to the main thread, in batches. */
export type WorkerReport =
  | { readonly kind: 'connection-closed'; readonly id: number }
  | { readonly kind: 'lost'; readonly lines: number }
  | ((ReplicaOutput | ReplicaEvent) & { readonly proxy: number });
