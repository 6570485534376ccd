import type { Socket } from 'node:net';
import type { Clock, Logger } from '@lictor/protocol';
import {
  type AuthenticatedPeer,
  type ByteEnd,
  type OpenStream,
  type Refusal,
  REFUSAL,
  type Relay,
  relay,
  SocketEnd,
  type StreamRegistry,
} from '@lictor/traffic';
import type { IntentionAuthorizer } from '../authz/intention-authorizer.ts';
import { type AccessLog, type AccessRecord, startStopwatch } from '../observe/access-log.ts';
import type { ListenerStats } from '../observe/listener-stats.ts';
import { type ApplicationAddress, dialApplication, formatAddress } from './dial-application.ts';

/** What inbound streams need, whether they arrive in a tunnel or on a connection of their own. */
export interface InboundContext {
  readonly service: string;
  readonly authorizer: IntentionAuthorizer;
  readonly registry: StreamRegistry;
  readonly stats: ListenerStats;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly authzLogger: Logger;
  readonly accessLog: AccessLog | undefined;
  application(): ApplicationAddress;
  localConnectTimeoutMs(): number;
  isDraining(): boolean;
}

/** A stream that a peer requests, over its own TLS connection or in a tunnel. */
export interface InboundRequest {
  readonly transport: 'tls' | 'tunnel';
  readonly remoteAddress: string;
  readonly peer: AuthenticatedPeer;
  /** Accepts the stream after the application has been dialled. Returns undefined when the peer has disconnected meanwhile. */
  accept(): ByteEnd | undefined;
  refuse(refusal: Refusal): void;
}

/** Serves an inbound stream: authorises the peer, dials the application, and relays the bytes. */
export function serveInbound(request: InboundRequest, context: InboundContext): void {
  const stopwatch = startStopwatch(context.clock);
  const report = (outcome: AccessRecord['outcome'], reason: string, running?: Relay): void =>
    context.accessLog?.({
      startedMs: stopwatch.startedMs,
      durationMs: stopwatch.elapsedMs(),
      direction: 'inbound',
      peer: request.peer.uri,
      from: request.remoteAddress,
      to: formatAddress(context.application()),
      transport: request.transport,
      rxBytes: running?.counters.forward ?? 0,
      txBytes: running?.counters.backward ?? 0,
      outcome,
      reason,
    });
  if (context.isDraining()) {
    request.refuse({ code: REFUSAL.unavailable, reason: 'proxy is shutting down' });
    return;
  }
  const { suspension } = context.registry;
  if (suspension !== undefined) {
    context.stats.refused();
    // Other instances have other tokens, so the caller should try them.
    request.refuse({ code: REFUSAL.unavailable, reason: suspension });
    report('denied', suspension);
    return;
  }
  context.authorizer.authorize(request.peer, (verdict) => {
    if (!verdict.allowed) {
      context.stats.refused();
      context.authzLogger.error('authz call denied', { service: context.service, reason: verdict.reason, client: request.peer.uri });
      request.refuse({ code: REFUSAL.denied, reason: verdict.reason });
      report('denied', verdict.reason);
      return;
    }
    serveAllowed(request, context, report);
  });
}

type Report = (outcome: AccessRecord['outcome'], reason: string, running?: Relay) => void;

/** Registers the stream before the application is dialled, so that a rule that changes meanwhile still closes it. */
function serveAllowed(request: InboundRequest, context: InboundContext, report: Report): void {
  let running: Relay | undefined;
  let revoked: string | undefined;
  const stream: OpenStream = {
    direction: 'inbound',
    peer: request.peer,
    authenticatedMs: context.clock.now(),
    close: (reason) => {
      revoked = reason;
      if (running !== undefined) running.abort({ code: REFUSAL.denied, reason });
      else {
        cancelDial();
        request.refuse({ code: REFUSAL.denied, reason });
        onClosed();
      }
    },
  };
  const onClosed = (error?: Error): void => {
    context.registry.remove(stream);
    if (running !== undefined) context.stats.closed(running.counters);
    if (revoked !== undefined) report('revoked', revoked, running);
    else if (error !== undefined) report('failed', error.message, running);
    else report('closed', '', running);
  };
  const onDialled = (error: Error | undefined, socket: Socket | undefined): void => {
    if (socket === undefined) {
      const reason = error?.message ?? 'dial failed';
      context.stats.failed();
      context.logger.error('failed to dial', { error: reason });
      request.refuse({ code: REFUSAL.unavailable, reason: `local application: ${reason}` });
      onClosed(new Error(reason));
      return;
    }
    const end = request.accept();
    if (end === undefined) {
      socket.destroy();
      onClosed(new Error('peer closed'));
      return;
    }
    running = relay(end, new SocketEnd(socket), onClosed);
    context.stats.opened(running.counters);
  };
  context.registry.add(stream);
  const cancelDial = dialApplication(context.application(), context.localConnectTimeoutMs(), context.clock, onDialled);
}
