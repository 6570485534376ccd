import type { Socket } from 'node:net';
import type { Clock, Logger, Random } from '@lictor/base';
import type { AuditLog, TrafficMeter } from '@lictor/mesh/internal';
import type {
  Admission,
  AuthenticatedPeer,
  CancelDial,
  ClusterName,
  DialDone,
  HttpHandler,
  InboundRules,
  StreamRegistry,
} from '@lictor/traffic/internal';
import type { AccessLog } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import type { OpenTunnels } from '../tunnel/open-tunnels.ts';

/** What inbound streams need, whether they arrive in a tunnel or on a connection of their own. */
export interface InboundContext {
  readonly service: string;
  readonly registry: StreamRegistry;
  readonly tunnels: OpenTunnels;
  readonly stats: ListenerStats;
  readonly meter: TrafficMeter;
  /** The rules for inbound calls, such as intentions and rate limits, which the service's `MeshRuntime` keeps up to date. */
  readonly rules: InboundRules;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly authzLogger: Logger;
  readonly auditLog: AuditLog;
  /** Authorises a caller and calls back once: synchronously when the intentions are known, and otherwise after the agent has answered. */
  authorize(peer: AuthenticatedPeer, done: (admission: Admission) => void): void;
  /** Counts a new TCP stream in the metrics that have Envoy's names. */
  countStream(isPlaintext: boolean): CountedStream;
  accessLog(): AccessLog | undefined;
  application(): ApplicationTarget;
  isDraining(): boolean;
  /** Whether another process serves the same listener, so that the instance stays available while this one drains. */
  isShared(): boolean;
  /** Whether callers without TLS are accepted. */
  isPermissive(): boolean;
  /** Whether a connection was meant for the service or its sidecar. The firewall of a transparent proxy also redirects those for other ports. */
  isMeantForService(socket: Socket): boolean;
  /** Whether new tunnels are offered a lane. */
  allowsLanes(): boolean;
  reportPlaintextCaller(host: string): void;
}

/** Where allowed calls go: to a sidecar's own application, or to a service behind a terminating gateway. */
export interface ApplicationTarget {
  readonly address: string;
  /** The target's cluster name in the metrics of TCP streams. Default: `local_app`. */
  readonly cluster?: ClusterName;
  /** Replaces the default connection pool. A target with several instances sets this to balance each request over its own pools. */
  readonly handle?: HttpHandler;
  /** Replaces the `Host` of requests. */
  readonly authority?: string | undefined;
  readonly dial: (done: DialDone) => CancelDial;
}
