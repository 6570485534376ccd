import type { PeerCertificate } from 'node:tls';
import { Client } from '@grpc/grpc-js';
import type { Clock } from '@lictor/base';
import { formatSpiffeId, parseCertificate, Trust } from '@lictor/pki/internal';
import { peeringServerName } from '@lictor/protocol/internal';
import { GRPC_CHANNEL_OPTIONS } from '@lictor/raft/internal';
import { grpcTargetOf } from '../server-rpc/target.ts';
import type { ClusterIdentity } from '../state/tables/peerings.ts';
import { createRpcChannelCredentials } from '../tls/outgoing.ts';
import type { DialPeer } from './context.ts';
import { MAX_MESSAGE_BYTES } from './limits.ts';

/** The gRPC method. Its messages are those of `messages.ts`, and Consul does not know it. */
export const PEERING_GRPC = { service: 'lictor.peering.v1.Peering', method: 'Stream', maxMessageBytes: MAX_MESSAGE_BYTES } as const;

/** How long a closed channel may take to deliver its last messages before the call is cancelled. */
const CLOSE_GRACE_MS = 1000;
const CHANNEL_OPTIONS = {
  ...GRPC_CHANNEL_OPTIONS,
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
  'grpc.enable_retries': 0,
  'grpc.keepalive_time_ms': 30_000,
  'grpc.keepalive_timeout_ms': 10_000,
};

/** Dials peers by gRPC over TLS. Each channel has its own connection, which trusts only the roots of its peer. */
export function createGrpcDial(clock: Clock): DialPeer {
  return (address, cluster) => {
    const verify = {
      rejectUnauthorized: true,
      checkServerIdentity: (_host: string, shown: PeerCertificate) => identityError(shown, cluster),
    };
    const context = new Trust({ caPems: cluster.RootPEMs }).secureContext();
    const credentials = createRpcChannelCredentials(peeringServerName(cluster.Datacenter, cluster.TrustDomain), verify, () => context);
    const client = new Client(grpcTargetOf(address), credentials, CHANNEL_OPTIONS);
    const call = client.makeBidiStreamRequest(
      `/${PEERING_GRPC.service}/${PEERING_GRPC.method}`,
      (bytes: Uint8Array) => Buffer.from(bytes),
      (bytes) => bytes,
    );
    call.on('status', () => client.close());
    // Errors reach the code that reads `incoming`. This listener keeps an error after the last read from ending the process.
    call.on('error', () => undefined);
    return {
      incoming: call,
      send: (message) => new Promise((resolve) => call.write(message, () => resolve())),
      close: () => {
        call.end();
        clock.setTimer(CLOSE_GRACE_MS, () => call.cancel());
      },
    };
  };
}

/**
 * Requires the SPIFFE ID of the peer's servers. The peer's services have certificates from the same roots, and must not receive the peering
 * secret.
 */
function identityError({ raw }: PeerCertificate, { TrustDomain: trustDomain, Datacenter: datacenter }: ClusterIdentity): Error | undefined {
  try {
    const { uris } = parseCertificate(raw);
    if (uris.length === 1 && uris[0] === formatSpiffeId({ kind: 'server', trustDomain, datacenter })) return undefined;
  } catch {
    // A certificate that cannot be read is not that of a server.
  }
  return new Error('the certificate is not that of a server of the peer');
}
