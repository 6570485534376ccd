import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { type Clock, joinHostPort } from '@lictor/base';
import { lookupHost } from '@lictor/base/system';
import { DEFAULT_PARTITION, type SpiffeId } from '@lictor/pki/internal';
import { DEFAULT_NAMESPACE } from '@lictor/protocol/internal';
import type { Instance } from '../balancer/instance.ts';
import { authenticate, type AuthenticatedPeer } from '../identity/authenticate.ts';
import type { Credentials } from '../identity/credentials.ts';
import { setIoTimer } from '../relay/io-timer.ts';

export interface DialedPeer {
  readonly socket: TLSSocket;
  readonly peer: AuthenticatedPeer;
}

export type DialFailure =
  /** The peer's TLS server does not accept the offered ALPN protocol. Dial again without ALPN. */
  | { readonly kind: 'no-alpn'; readonly reason: string }
  /** The peer proved a different identity than expected. `socket` is still open, so that the peer of a tunnel can be told the reason. */
  | { readonly kind: 'wrong-identity'; readonly reason: string; readonly socket: TLSSocket }
  | { readonly kind: 'failed'; readonly reason: string };

export interface DialRequest {
  readonly instance: Instance;
  readonly credentials: Credentials;
  /** The exact identities of which the peer must prove one (CVE-2021-32574). */
  readonly expected: readonly SpiffeId[];
  /** The application protocols to offer. The socket's `alpnProtocol` tells which one the peer has chosen. */
  readonly alpn: readonly string[];
  readonly timeoutMs: number;
}

/** OpenSSL 3 reports the TLS alert no_application_protocol (120) with this code. */
const NO_ALPN = 'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL';

/** The identities that may answer at an instance's address. */
export function identitiesOf(
  { service, datacenter, imported }: Instance,
  credentials: Credentials,
  namespace: string = DEFAULT_NAMESPACE,
): readonly SpiffeId[] {
  const place = { trustDomain: imported?.TrustDomain ?? credentials.trustDomain, partition: DEFAULT_PARTITION, datacenter };
  const services = (imported?.Identities ?? [service]).map((name): SpiffeId => ({ kind: 'service', ...place, namespace, service: name }));
  return imported === undefined ? services : [...services, { kind: 'mesh-gateway', ...place }];
}

/** Opens a mutual TLS connection, which allows half-closes. Exactly one of the callbacks is called, once. */
export function dialPeer(
  request: DialRequest,
  clock: Clock,
  onPeer: (dialed: DialedPeer) => void,
  onFailure: (failure: DialFailure) => void,
): void {
  const { instance, credentials } = request;
  let settled = false;
  const options: ConnectionOptions & { readonly allowHalfOpen: boolean } = {
    host: instance.host,
    port: instance.port,
    lookup: lookupHost,
    servername: instance.serverName,
    secureContext: credentials.context,
    // Peers have a SPIFFE ID and no host name. `authenticate` below verifies that ID before any byte is sent. For a peered cluster it also
    // verifies the whole chain, because OpenSSL does not have those roots.
    rejectUnauthorized: instance.imported === undefined,
    checkServerIdentity: () => undefined,
    ...(request.alpn.length > 0 && { ALPNProtocols: [...request.alpn] }),
    allowHalfOpen: true,
  };
  const socket = connect(options);
  const settle = (): boolean => {
    if (settled) return false;
    settled = true;
    timer.cancel();
    return true;
  };
  const fail = (failure: DialFailure): void => {
    if (!settle()) return;
    if (failure.kind !== 'wrong-identity') socket.destroy();
    onFailure(failure);
  };
  const target = joinHostPort(instance.host, instance.port);
  const timer = setIoTimer(clock, request.timeoutMs, () => fail({ kind: 'failed', reason: `dial tcp ${target}: i/o timeout` }));
  socket.setNoDelay(true);
  socket.on('error', (error) => fail({ kind: 'code' in error && error.code === NO_ALPN ? 'no-alpn' : 'failed', reason: error.message }));
  socket.on('close', () => fail({ kind: 'failed', reason: `connection to ${target} closed during the handshake` }));
  socket.on('secureConnect', () => {
    if (settled) return;
    const peer = authenticate(socket, credentials, clock.now(), request.expected);
    if (!peer.ok) fail({ kind: 'wrong-identity', reason: peer.reason, socket });
    else if (settle()) onPeer({ socket, peer });
  });
}
