import type { Socket } from 'node:net';
import { joinHostPort, type Logger } from '@lictor/base';
import type { UpstreamSnapshot } from '@lictor/protocol/internal';
import {
  type ChainUpstream,
  type Dialed,
  type OpenStream,
  REFUSAL,
  type Refusal,
  relay,
  type RelayCounters,
  SocketEnd,
  StreamFailure,
  type StreamRegistry,
  unavailable,
} from '@lictor/traffic/internal';
import { type AccessLog, startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import { type AcceptedStream, Connector, type ConnectorDeps } from './connector.ts';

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

export type DialTarget = Pick<ChainUpstream, 'dial'>;

export interface RelayOptions {
  /** The upstream's name in the log. */
  readonly destination: string;
  /** The timeout for all connection attempts together. When undefined, the resolver's `ConnectTimeout` applies to each attempt. */
  readonly connectTimeoutMs: number | undefined;
  /** Called when no instance has accepted the stream. */
  readonly onFailed?: () => void;
}

/**
 * Connects one of the application's TCP streams to an instance, and relays it. Its bytes stay in the socket until an instance has accepted
 * the stream, so they reach at most one instance.
 * @param upstream Undefined while the instances are not known
 */
export function relayUpstream(socket: Socket, upstream: DialTarget | undefined, options: RelayOptions, context: UpstreamContext): void {
  const application = new SocketEnd(socket);
  const report = startRecord(socket, context);
  const { transport, registry, stats, logger } = context;
  const { destination, connectTimeoutMs } = options;
  const counted = context.countStream();
  const onEnded = (error: Error | undefined, connected?: Dialed<AcceptedStream>, counters?: RelayCounters): void => {
    if (error instanceof StreamFailure && error.refusal.code === REFUSAL.denied) {
      logger.error('connection revoked', { upstream: destination, reason: error.message });
    } else if (error !== undefined) logger.debug('connection failed', { upstream: destination, error: error.message });
    report?.(error, connected, counters);
  };
  const onFailed = (refusal: Refusal): void => {
    options.onFailed?.();
    stats.failed();
    const denied = refusal.code === REFUSAL.denied;
    // A denial is not counted as a failed connect, because the instance was reached.
    if (!denied) counted.failed();
    logger.error('failed to dial', { upstream: destination, error: refusal.reason, ...(denied && { denied }) });
    application.abort(refusal);
    onEnded(new Error(refusal.reason));
  };
  const onConnected = (connected: Dialed<AcceptedStream>): void => {
    const { end, peer, authenticatedMs } = connected.connection;
    const close = (reason: string): void => running.abort({ code: REFUSAL.reset, reason });
    const stream: OpenStream = { direction: 'upstream', peer, authenticatedMs, close };
    const running = relay(application, end, (error) => {
      connected.release();
      registry.remove(stream);
      stats.closed(running.counters);
      counted.closed();
      onEnded(error, connected, running.counters);
    });
    registry.add(stream);
    stats.opened(running.counters);
    counted.opened(running.counters);
  };
  if (upstream === undefined) return onFailed(unavailable(transport.refusal() ?? 'the instances are not known yet'));
  const onLeft = (): void => {
    cancel();
    onEnded(socket.errored ?? new Error('connection closed'));
  };
  const cancel = upstream.dial(new Connector(counted, connectTimeoutMs, context), (outcome) => {
    socket.off('close', onLeft);
    if ('code' in outcome) onFailed(outcome);
    else onConnected(outcome);
  });
  // The socket fills its own buffer meanwhile, because only a socket that reads notices that its client has gone.
  socket.on('close', onLeft).read(0);
}

/**
 * Returns the timeout for all connection attempts together, or undefined when a service resolver's `ConnectTimeout` applies to each
 * attempt. The upstream's own `connect_timeout_ms` takes precedence over the resolver.
 */
export function connectTimeoutOf(part: UpstreamSnapshot | undefined, configuredMs: number): number | undefined {
  const node = part?.Chain.Nodes[part.Chain.StartNode];
  const hasOwn = part?.Config['connect_timeout_ms'] !== undefined;
  return hasOwn || node?.Type !== 'resolver' || node.Resolver.Default === true ? configuredMs : undefined;
}

function startRecord(socket: Socket, context: UpstreamContext) {
  const accessLog = context.accessLog();
  if (accessLog === undefined) return undefined;
  const stopwatch = startStopwatch(context.clock);
  const from = joinHostPort(socket.remoteAddress ?? '', socket.remotePort ?? 0);
  return (error: Error | undefined, connected: Dialed<AcceptedStream> | undefined, counters: RelayCounters | undefined): void =>
    accessLog({
      startedMs: stopwatch.startedMs,
      durationMs: stopwatch.elapsedMs(),
      direction: 'upstream',
      peer: connected?.connection.peer.uri ?? '',
      from,
      to: connected?.host.address ?? '',
      transport: connected?.connection.transport ?? 'tls',
      rxBytes: counters?.forward ?? 0,
      txBytes: counters?.backward ?? 0,
      outcome: error === undefined ? 'closed' : 'failed',
      reason: error?.message ?? '',
    });
}
