import type { TLSSocket } from 'node:tls';
import { isSameName } from '@lictor/protocol/internal';
import { type AuthenticatedPeer, type Credentials, reauthenticate, REFUSAL } from '@lictor/traffic/internal';
import { TunnelConnection } from '../tunnel/connection.ts';
import { FrameError } from '../tunnel/frame.ts';
import type { TunnelStream } from '../tunnel/stream.ts';
import type { CalleeLanes, IssuedLaneOffer } from './callee-lanes.ts';
import { EndDuplex } from './end-duplex.ts';
import { callerOf, type ListenerContext, serveInbound } from './serve.ts';

/** The callee's side of one tunnel or lane. */
export interface TunnelServer {
  readonly peer: AuthenticatedPeer;
  /** The monotonic time at which the last stream ended; undefined while a stream is open. */
  idleSinceMs(): number | undefined;
  hasEndedStream(): boolean;
  retire(): void;
  end(): void;
}

export interface TunnelContext extends ListenerContext {
  readonly lanes: CalleeLanes;
  credentials(): Credentials | undefined;
}

/**
 * Serves one stream after another. For each stream the peer is authorised again and its certificate is verified again with the present
 * roots and time, because both may have changed since the handshake.
 */
export function serveTunnel(socket: TLSSocket, peer: AuthenticatedPeer, context: TunnelContext, onClosed: () => void): TunnelServer {
  let idleSinceMs: number | undefined = context.clock.monotonic();
  let hasEndedStream = false;
  let offer: IssuedLaneOffer | undefined;
  const caller = callerOf(socket, peer);

  const accept = (): TunnelStream => {
    if (offer !== undefined || connection.isClosed || !context.allowsLanes()) return connection.accept();
    offer = context.lanes.offer(connection.wire, peer);
    return connection.accept(offer);
  };
  const onOpen = (service: string): void => {
    idleSinceMs = undefined;
    const present = context.credentials();
    const checked = present === undefined ? undefined : reauthenticate(peer, present, context.clock.now());
    if (checked === undefined || !checked.ok) {
      const reason = checked?.reason ?? 'proxy has no certificate';
      context.logger.error('failed TLS verification', { error: reason, client: peer.uri });
      connection.refuse({ code: REFUSAL.stale, reason });
      return;
    }
    // A reused connection must not carry traffic that is meant for another service (Envoy CVE-2020-11767).
    if (!isSameName(service, context.service)) {
      connection.refuse({ code: REFUSAL.unauthenticated, reason: `this is ${context.service}, not ${service}` });
      return;
    }
    serveInbound(
      {
        transport: 'tunnel',
        caller,
        accept: () => (connection.isClosed ? undefined : accept()),
        acceptHttp: () => new EndDuplex(accept()),
        refuse: (refusal) => connection.refuse(refusal),
      },
      context,
    );
  };
  const connection = new TunnelConnection(
    socket,
    'callee',
    {
      onOpen,
      onIdle: () => {
        hasEndedStream = true;
        idleSinceMs = context.clock.monotonic();
      },
      onRefuse: (refusal) => context.logger.error('refused by caller', { error: refusal.reason, client: peer.uri }),
      onClosed: (error) => {
        offer?.withdraw();
        reportProtocolError(error, peer, context);
        onClosed();
      },
    },
    context.clock,
  );
  context.tunnels.add(connection);
  return {
    peer,
    idleSinceMs: () => idleSinceMs,
    hasEndedStream: () => hasEndedStream,
    retire: () => connection.retire(),
    end: () => connection.end(),
  };
}

/** Serves a lane. It counts as idle while no tunnel has joined it, and otherwise ends with its last tunnel. */
export function serveLane(socket: TLSSocket, peer: AuthenticatedPeer, context: TunnelContext, onClosed: () => void): TunnelServer {
  const openedMs = context.clock.monotonic();
  const lane = context.lanes.serve(socket, peer, (error) => {
    reportProtocolError(error, peer, context);
    onClosed();
  });
  return {
    peer,
    idleSinceMs: () => (lane.isEmpty ? openedMs : undefined),
    hasEndedStream: () => false,
    retire: () => void (lane.isEmpty && lane.end()),
    end: () => lane.end(),
  };
}

function reportProtocolError(error: Error | undefined, peer: AuthenticatedPeer, context: ListenerContext): void {
  if (!(error instanceof FrameError)) return;
  context.stats.protocolError();
  context.logger.warn('tunnel closed: protocol error', { error: error.message, client: peer.uri });
}
