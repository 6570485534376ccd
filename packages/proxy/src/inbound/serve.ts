import type { Socket } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import type { Decision, EdgeTally } from '@lictor/mesh/internal';
import {
  type AuthenticatedPeer,
  type ByteEnd,
  type Caller,
  mayRelayOutside,
  REFUSAL,
  type Refusal,
  relay,
  type Relay,
  SocketEnd,
} from '@lictor/traffic/internal';
import { type AccessRecord, auditOf, startStopwatch } from '../observe/access-log.ts';
import { LOCAL_CLUSTER } from '../observe/envoy-labels.ts';
import type { CountedStream } from '../observe/stream-metrics.ts';
import type { InboundContext } from './context.ts';
import type { CountedSocket, HttpService } from './http-service.ts';

export interface ListenerContext extends InboundContext {
  readonly http: HttpService;
}

/** A stream that a peer requests, over its own connection or in a tunnel. */
export interface InboundRequest {
  readonly transport: AccessRecord['transport'];
  readonly caller: Caller;
  /** Accepts the stream after the application has been dialled. Returns undefined when the peer has disconnected meanwhile. */
  accept(): ByteEnd | undefined;
  /** Accepts the stream at once, to serve HTTP on it. */
  acceptHttp(): CountedSocket;
  refuse(refusal: Refusal): void;
}

export function callerOf(socket: Socket, peer: AuthenticatedPeer | undefined): Caller {
  return { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0, peer, isExternal: mayRelayOutside(socket), socket };
}

/**
 * Serves an inbound stream as HTTP, or for a TCP service by authorising the caller, dialling the application and relaying the bytes. Only
 * the service's configured protocol selects between the two, so that a caller cannot avoid the HTTP rules by its ALPN offer.
 */
export function serveInbound(request: InboundRequest, context: ListenerContext): void {
  const { host, port, peer } = request.caller;
  const stopwatch = startStopwatch(context.clock);
  const report: Report = (outcome, reason, running, decision) => {
    // Only an admitted stream has a decision here. As in observed traffic, it has failed when it never reached the application.
    if (peer !== undefined && decision !== undefined)
      context.rules.tapConnection?.(peer, {
        kind: 'close',
        durationMs: stopwatch.elapsedMs(),
        hasFailed: outcome === 'failed' && !running,
      });
    context.accessLog()?.({
      startedMs: stopwatch.startedMs,
      durationMs: stopwatch.elapsedMs(),
      direction: 'inbound',
      peer: peer?.uri ?? '',
      from: joinHostPort(host, port),
      to: context.application().address,
      transport: request.transport,
      rxBytes: running?.counters.forward ?? 0,
      txBytes: running?.counters.backward ?? 0,
      outcome,
      reason,
      ...auditOf(decision),
    });
  };
  // A draining proxy still serves an HTTP connection outside a tunnel: the caller may have sent a request already, and could not tell that
  // it is safe to retry elsewhere. During a handover it serves every stream, because there may be no other instance.
  if (context.isDraining() && !context.isShared() && (request.transport === 'tunnel' || !context.http.isEnabled)) {
    request.refuse({ code: REFUSAL.unavailable, reason: 'proxy is shutting down' });
    return;
  }
  const { suspension } = context.registry;
  if (suspension !== undefined) {
    context.stats.refused();
    // The refusal is `unavailable`, not `denied`, so that the caller tries other instances, whose tokens may still be valid.
    request.refuse({ code: REFUSAL.unavailable, reason: suspension });
    report('denied', suspension);
    return;
  }
  if (context.http.isEnabled) context.http.serve(request.acceptHttp(), request.caller);
  else if (peer === undefined) serveAllowed(request, context, report, context.countStream(true));
  else authorize(request, peer, context, report);
}

function authorize(request: InboundRequest, peer: AuthenticatedPeer, context: InboundContext, report: Report): void {
  const counted = context.countStream(false);
  context.authorize(peer, (admission) => {
    const tally = admission.decision && context.meter.count(admission.decision, 'tcp');
    context.rules.tapConnection?.(peer, { kind: 'open' });
    if (!admission.allowed) {
      context.stats.refused();
      context.authzLogger.error('authz call denied', { service: context.service, reason: admission.reason, client: peer.uri });
      request.refuse({ code: REFUSAL.denied, reason: admission.reason });
      report('denied', admission.reason);
      return;
    }
    context.auditLog.record(admission.decision);
    serveAllowed(request, context, (outcome, reason, running) => report(outcome, reason, running, admission.decision), counted, tally);
  });
}

type Report = (outcome: AccessRecord['outcome'], reason: string, running?: Relay, decision?: Decision) => void;

/** Registers the stream before the application is dialled, so that a rule that changes meanwhile still closes it. */
function serveAllowed(request: InboundRequest, context: InboundContext, report: Report, counted: CountedStream, tally?: EdgeTally): void {
  let open = tally?.open();
  let running: Relay | undefined;
  let revoked: string | undefined;
  const close = (reason: string): void => {
    revoked = reason;
    if (running !== undefined) running.abort({ code: REFUSAL.denied, reason });
    else {
      cancelDial();
      request.refuse({ code: REFUSAL.denied, reason });
      onClosed();
    }
  };
  const { peer } = request.caller;
  const stream = peer === undefined ? { close } : ({ direction: 'inbound', peer, authenticatedMs: context.clock.now(), close } as const);
  const onClosed = (error?: Error): void => {
    context.registry.remove(stream);
    open?.close(false);
    open = undefined;
    counted.closed();
    if (running !== undefined) context.stats.closed(running.counters);
    if (revoked !== undefined) report('revoked', revoked, running);
    else if (error !== undefined) report('failed', error.message, running);
    else report('closed', '', running);
  };
  const onDialled = (error: Error | undefined, socket: Socket | undefined): void => {
    if (socket === undefined) {
      const reason = error?.message ?? 'dial failed';
      context.stats.failed();
      counted.failed();
      open?.conclude(true);
      context.logger.error('failed to dial', { error: reason });
      request.refuse({ code: REFUSAL.unavailable, reason: `local application: ${reason}` });
      onClosed(new Error(reason));
      return;
    }
    const end = request.accept();
    if (end === undefined) {
      resetSocket(socket);
      onClosed(new Error('peer closed'));
      return;
    }
    running = relay(end, new SocketEnd(socket), onClosed);
    context.stats.opened(running.counters);
    counted.opened(running.counters);
  };
  context.registry.add(stream);
  const application = context.application();
  counted.attempt(application.cluster ?? LOCAL_CLUSTER);
  const cancelDial = application.dial(onDialled);
}
