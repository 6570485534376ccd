import { type Clock, type LogFields, type Logger, type LogLevel, silentLogger, silentMetrics } from '@lictor/base';
import { AuditLog, type Decision } from '@lictor/mesh/internal';
import { CLOSED_CONNECTIONS } from '@lictor/traffic/internal';
import type { ControlPlane } from '../control-plane/control-plane.ts';
import { refusingControlPlane } from '../control-plane/snapshot-control-plane.ts';
import type { HostedProxyDeps } from '../options.ts';
import type { ReplicaEvent, ReplicaOutput, ReplicaSettings } from './messages.ts';

/** A replica's way to the main thread. */
export interface ReplicaChannel {
  write(output: ReplicaOutput): void;
  emit(event: ReplicaEvent): void;
  /** Whether the replica is applying a change, on which the main thread has logged all that there is to say. */
  isRepeating(): boolean;
}

/** Returns the outputs of a replica, all of which lead to the main thread. */
export function outputsOf(
  channel: ReplicaChannel,
  { instanceId, hasAccessLog }: ReplicaSettings,
  clock: Clock,
): Omit<HostedProxyDeps, 'clock' | 'random'> {
  return {
    controlPlane: controlPlaneOf(channel),
    logger: loggerOf(channel, [], {}),
    metrics: silentMetrics,
    standardStreams: {
      stdout: (line) => channel.write({ kind: 'line', stream: 'stdout', line }),
      stderr: (line) => channel.write({ kind: 'line', stream: 'stderr', line }),
    },
    ...(hasAccessLog && { accessLog: (record) => channel.write({ kind: 'access', record }) }),
    mainThread: {
      instanceId,
      auditLog: new ForwardedAuditLog(channel, clock),
      recordPlaintextCaller: (host) => channel.write({ kind: 'plaintext', host }),
    },
  };
}

/** A replica has its snapshots from the main thread, so it only reports traffic. */
function controlPlaneOf(channel: ReplicaChannel): ControlPlane {
  return {
    ...refusingControlPlane('only the main thread calls the agent'),
    reportTraffic: async (report) => {
      channel.emit({ kind: 'traffic', report });
      return 'taken';
    },
  };
}

function loggerOf(channel: ReplicaChannel, names: readonly string[], common: LogFields): Logger {
  const at = (level: LogLevel) => (message: string, fields?: LogFields) => {
    if (!channel.isRepeating() || message === CLOSED_CONNECTIONS)
      channel.write({ kind: 'log', level, names, message, fields: { ...common, ...fields } });
  };
  return {
    // Lines of the level `info` tell of listeners and certificates, which the main thread does for all.
    ...silentLogger,
    debug: at('debug'),
    warn: at('warn'),
    error: at('error'),
    named: (name) => loggerOf(channel, [...names, name], common),
    with: (fields) => loggerOf(channel, names, { ...common, ...fields }),
  };
}

/** Leaves the counting to the main thread, so that each pair of services is logged once for the process. */
class ForwardedAuditLog extends AuditLog {
  readonly #channel: ReplicaChannel;

  constructor(channel: ReplicaChannel, clock: Clock) {
    super(silentLogger, clock);
    this.#channel = channel;
  }

  override record(decision: Decision | undefined): void {
    if (decision?.shadowVerdict === 'deny') this.#channel.write({ kind: 'audited', decision });
  }
}
