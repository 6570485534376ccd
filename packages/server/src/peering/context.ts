import { trustDomainOf } from '@lictor/pki/internal';
import { type Clock, LictorError, type Logger, type Metrics, type Random } from '@lictor/protocol';
import { readCaConfig, readCaRoots } from '../connect-ca/roots.ts';
import { applyPeeringCommand, type PeeringBody, type PeeringCommand } from '../fsm/commands/peering.ts';
import type { StateStore } from '../state/store.ts';
import type { ClusterIdentity } from '../state/tables/peerings.ts';
import type { StateReader } from '../state/types.ts';
import { MAX_ROOTS } from './limits.ts';

/** A stream of messages in both directions. */
export interface PeerChannel {
  /** The next message is taken from the network when it is asked for. */
  readonly incoming: AsyncIterable<Uint8Array>;
  /** Resolves when there is room for the next message. */
  send(message: Uint8Array): Promise<void>;
  /** Delivers what was sent, if the other side takes it, and ends the stream. */
  close(): void;
}

/** Opens a channel to a server that proves to be one of `cluster`. Failures show when the channel is read. */
export type DialPeer = (address: string, cluster: ClusterIdentity) => PeerChannel;

/** What the parts of peering use of their server. */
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

/** Proposes a command unless it would change nothing or be rejected, so that a peer that reconnects costs no entries of the log. */
export async function commit<Type extends PeeringCommand>(context: PeeringContext, type: Type, body: PeeringBody<Type>): Promise<void> {
  const isChange = context.store.rehearse((txn) => {
    applyPeeringCommand(txn, type, body);
    return txn.changes.length > 0;
  });
  if (isChange) await context.propose(type, body);
}

/** This cluster with its newest roots. @throws LictorError without a CA */
export function readOwnIdentity(reader: StateReader, Datacenter: string): ClusterIdentity {
  const config = readCaConfig(reader);
  const roots = readCaRoots(reader).toSorted((a, b) => Number(b.Active) - Number(a.Active) || b.CreateIndex - a.CreateIndex);
  if (config === undefined || roots.length === 0) throw new LictorError('rejected', 'CA has not finished initializing');
  return { TrustDomain: trustDomainOf(config.ClusterID), Datacenter, RootPEMs: roots.slice(0, MAX_ROOTS).map(({ RootCert }) => RootCert) };
}
