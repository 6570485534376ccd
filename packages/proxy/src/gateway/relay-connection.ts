import type { Socket } from 'node:net';
import { joinHostPort, type RateLimitedLog } from '@lictor/base';
import { type CancelDial, type DialDone, relay, type RelayCounters, SocketEnd } from '@lictor/traffic/internal';
import { startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import type { ServiceContext } from '../runtime/service-context.ts';

export interface RelayTarget {
  /** The target's name in logs. */
  readonly to: string;
  /** How the client has connected. */
  readonly transport: 'tls' | 'plaintext';
  /** The stream's metrics. The code that dials must record each attempt in them. */
  readonly counted: CountedStream;
  /** Set for a connection of the local application, which is counted there. Default: the connection is an inbound one. */
  readonly upstreamStats?: ListenerStats;
  readonly dial: (done: DialDone) => CancelDial;
}

/** Dials the target, relays an accepted connection to it, and writes the access log when the connection ends. */
export function relayConnection(
  socket: Socket,
  { to, transport, counted, upstreamStats, dial }: RelayTarget,
  context: ServiceContext,
  log: RateLimitedLog,
): void {
  const { deps, telemetry, inboundStats } = context;
  const stopwatch = startStopwatch(deps.clock);
  const from = joinHostPort(socket.remoteAddress ?? '', socket.remotePort ?? 0);
  const report = (error: Error | undefined, counters?: RelayCounters): void =>
    telemetry.enabledAccessLog()?.({
      startedMs: stopwatch.startedMs,
      durationMs: stopwatch.elapsedMs(),
      direction: upstreamStats === undefined ? 'inbound' : 'upstream',
      peer: '',
      from,
      to,
      transport,
      rxBytes: counters?.forward ?? 0,
      txBytes: counters?.backward ?? 0,
      outcome: error === undefined ? 'closed' : 'failed',
      reason: error?.message ?? '',
    });
  const cancel = dial((error, next) => {
    if (next !== undefined) {
      const { counters } = relay(new SocketEnd(socket), new SocketEnd(next), (failure) => {
        counted.closed();
        upstreamStats?.closed(counters);
        report(failure, counters);
      });
      counted.opened(counters);
      upstreamStats?.opened(counters);
      return;
    }
    (upstreamStats ?? inboundStats).failed();
    counted.failed();
    log.error('failed to dial', { to, error: error?.message });
    report(error);
    socket.destroy();
  });
  socket.once('close', cancel);
}
