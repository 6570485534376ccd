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
  type Relay,
  SocketEnd,
  StreamFailure,
  type StreamRegistry,
  unavailable,
} from '@lictor/traffic/internal';
import { type AccessLog, startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import { type AcceptedStream, Connector, type ConnectorDeps } from './connector.ts';
import { UpstreamEnd } from './upstream-end.ts';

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
 * Connects one of the application's TCP streams to an instance, and relays it.
 * @param upstream Undefined while the instances are not known
 */
export function relayUpstream(socket: Socket, upstream: DialTarget | undefined, options: RelayOptions, context: UpstreamContext): void {
  const application = new SocketEnd(socket);
  const report = startRecord(socket, context);
  const { transport, registry, stats, logger } = context;
  const { destination, connectTimeoutMs } = options;
  const counted = context.countStream();
  let connected: Dialed<AcceptedStream> | undefined;
  let cancel = (): void => undefined;
  let stream: OpenStream | undefined;
  const onClosed = (error?: Error): void => {
    cancel();
    if (connected !== undefined) {
      connected.release();
      stats.closed(running.counters);
      counted.closed();
    }
    if (stream !== undefined) registry.remove(stream);
    if (connected !== undefined && error instanceof StreamFailure && error.refusal.code === REFUSAL.denied) {
      logger.error('connection revoked', { upstream: destination, reason: error.message });
    } else if (error !== undefined) logger.debug('connection failed', { upstream: destination, error: error.message });
    report?.(error, connected, running);
  };
  const end = new UpstreamEnd();
  const running: Relay = relay(application, end, onClosed);
  const onFailed = (refusal: Refusal): void => {
    if (end.isClosed) return;
    options.onFailed?.();
    stats.failed();
    const denied = refusal.code === REFUSAL.denied;
    // A denial is not counted as a failed connect, because the instance was reached.
    if (!denied) counted.failed();
    logger.error('failed to dial', { upstream: destination, error: refusal.reason, ...(denied && { denied }) });
    end.fail(refusal);
  };
  if (upstream === undefined) return onFailed(unavailable(transport.refusal() ?? 'the instances are not known yet'));
  cancel = upstream.dial(new Connector(end, counted, connectTimeoutMs, context), (outcome) => {
    if ('code' in outcome) return onFailed(outcome);
    connected = outcome;
    const { peer, authenticatedMs } = outcome.connection;
    stream = { direction: 'upstream', peer, authenticatedMs, close: (reason) => running.abort({ code: REFUSAL.reset, reason }) };
    registry.add(stream);
    stats.opened(running.counters);
    counted.opened(running.counters);
    end.accept();
  });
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
  return (error: Error | undefined, connected: Dialed<AcceptedStream> | undefined, { counters }: Relay): void =>
    accessLog({
      startedMs: stopwatch.startedMs,
      durationMs: stopwatch.elapsedMs(),
      direction: 'upstream',
      peer: connected?.connection.peer.uri ?? '',
      from,
      to: connected?.host.address ?? '',
      transport: connected?.connection.transport ?? 'tls',
      rxBytes: counters.forward,
      txBytes: counters.backward,
      outcome: error === undefined ? 'closed' : 'failed',
      reason: error?.message ?? '',
    });
}
