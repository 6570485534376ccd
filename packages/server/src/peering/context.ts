import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import { encodePem, splitPemBundle, trustDomainOf } from '@lictor/pki/internal';
import { rejected } from '@lictor/protocol/internal';
import { readCaConfig, readCaRoots } from '../connect-ca/roots.ts';
import { applyPeeringCommand, type PeeringBody, type PeeringCommand } from '../fsm/commands/peering.ts';
import type { StateStore } from '../state/store.ts';
import type { ClusterIdentity } from '../state/tables/peerings.ts';
import type { StateReader } from '../state/types.ts';
import { MAX_ROOTS } from './limits.ts';

/** A stream of messages in both directions. */
export interface PeerChannel {
  /** The received messages. Each is read from the network only on demand, which slows a fast sender down. */
  readonly incoming: AsyncIterable<Uint8Array>;
  /** Resolves when there is room for the next message. */
  send(message: Uint8Array): Promise<void>;
  /** Ends the stream, after a short time in which messages that were already sent can be delivered. */
  close(): void;
}

/**
 * Opens a channel to a server, which must authenticate as a server of `cluster`. A failure to connect is thrown when the channel is read.
 */
export type DialPeer = (address: string, cluster: ClusterIdentity) => PeerChannel;

/** The server's dependencies that all parts of peering share. */
export interface PeeringContext {
  readonly datacenter: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly dial: DialPeer;
  propose(type: string, body: unknown): Promise<unknown>;
}

/** Proposes a command unless it would change nothing or be rejected, so that a peer that reconnects causes no Raft log entries. */
export async function commit<Type extends PeeringCommand>(context: PeeringContext, type: Type, body: PeeringBody<Type>): Promise<void> {
  const isChange = context.store.rehearse((txn) => {
    applyPeeringCommand(txn, type, body);
    return txn.changes.length > 0;
  });
  if (isChange) await context.propose(type, body);
}

/**
 * Returns the trust domain and the newest roots of this cluster, with the active root first.
 * @throws LictorError while the CA is not initialized
 */
export function readOwnIdentity(reader: StateReader, Datacenter: string): ClusterIdentity {
  const config = readCaConfig(reader);
  const roots = readCaRoots(reader).toSorted((a, b) => Number(b.Active) - Number(a.Active) || b.CreateIndex - a.CreateIndex);
  if (config === undefined || roots.length === 0) throw rejected('CA has not finished initializing');
  // The peer's limit counts certificates. Those above an external root come last, because leaves can be verified without them.
  const bundles = roots.map(({ RootCert }) => splitPemBundle(RootCert));
  const certificates = [...bundles.flatMap((bundle) => bundle.slice(0, 1)), ...bundles.flatMap((bundle) => bundle.slice(1))];
  const RootPEMs = certificates.slice(0, MAX_ROOTS).map((der) => encodePem('CERTIFICATE', der));
  return { TrustDomain: trustDomainOf(config.ClusterID), Datacenter, RootPEMs };
}
