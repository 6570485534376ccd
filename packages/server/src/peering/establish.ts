import { randomUuid, sleep } from '@lictor/base';
import { validateNodeMeta } from '@lictor/mesh/internal';
import {
  isPeerName,
  LictorError,
  type PeeringEstablishRequest,
  peeringServerName,
  type PeeringTokenRequest,
  rejected,
  Secret,
} from '@lictor/protocol/internal';
import { checkTrustDomainIsFree, findPeering } from '../fsm/commands/peering.ts';
import { hasFeature } from '../fsm/features.ts';
import { isUuid } from '../fsm/prepared-query/guards.ts';
import { findAnnouncedAddresses, peersThroughGateways } from '../queries/peering-addresses.ts';
import {
  type Acceptor,
  type ClusterIdentity,
  isLivePeering,
  type PeeringRow,
  peeringSecretsTable,
  type PeeringSettings,
  peeringsTable,
} from '../state/tables/peerings.ts';
import { commit, type PeeringContext, readOwnIdentity } from './context.ts';
import { handshake } from './dial.ts';
import { MAX_ADDRESSES } from './limits.ts';
import type { PeeringMessage } from './messages.ts';
import { encodePeeringToken, hashSecret, matchesHash, parsePeeringToken, type PeeringToken } from './token.ts';
import { areValidAddresses, isDialable, parseClusterIdentity, requireValid } from './validate.ts';

/** The time limit of the secret exchange. It allows for an election in the peer, and for mesh gateways to learn the new route. */
const EXCHANGE_TIMEOUT_MS = 20_000;
const EXCHANGE_PAUSE_MS = 250;
/** Begins the establishment secret of a token that has been used. For servers of earlier versions no secret matches it. */
const RESERVED = 'reserved:';

/**
 * Generates a peering token in the accepting cluster, which is the first step of a peering. Earlier tokens become invalid, but an open
 * stream stays until the new token is used.
 */
export async function generatePeeringToken(request: PeeringTokenRequest, context: PeeringContext): Promise<string> {
  const settings = settingsOf(request, null, context);
  const reader = context.store.reader();
  const cluster = readOwnIdentity(reader, context.datacenter);
  const ManualAddresses = request.ServerExternalAddresses;
  if (!areValidAddresses(ManualAddresses))
    throw rejected(`ServerExternalAddresses must be at most ${MAX_ADDRESSES} addresses of the form host:port`);
  const Addresses = findAnnouncedAddresses(reader).filter(isDialable).slice(0, MAX_ADDRESSES);
  if (Addresses.length + ManualAddresses.length === 0) {
    throw peersThroughGateways(reader)
      ? rejected('servers are configured to PeerThroughMeshGateways, but no mesh gateway instances are registered')
      : rejected('TLS for gRPC must be enabled when generating peering tokens: no server has ports.grpc_tls');
  }
  const secret = randomUuid(context.random);
  await commit(context, 'peering.write', { settings, establishment: hashSecret(secret) });
  const acceptor = {
    PeerID: settings.ID,
    ServerName: peeringServerName(cluster.Datacenter, cluster.TrustDomain),
    Addresses,
    ManualAddresses,
  };
  return encodePeeringToken({ acceptor, cluster, secret: new Secret(secret) });
}

/**
 * Establishes a peering from a token in the dialling cluster, which is the second step. When the peer refuses the token, the peering is
 * restored to its earlier state. Repeating a request that has succeeded changes only the meta, because its answer may have been lost.
 */
export async function establishPeering(request: PeeringEstablishRequest, context: PeeringContext, signal: AbortSignal): Promise<void> {
  const token = parsePeeringToken(request.PeeringToken);
  const settings = settingsOf(request, token.acceptor, context);
  const before = context.store.reader().get(peeringsTable, settings.Name);
  checkIsOtherCluster(token.cluster, context);
  checkTrustDomainIsFree(context.store.reader(), settings.Name, token.cluster);
  const used = hashSecret(token.secret.reveal());
  const isWorking = before?.State === 'ESTABLISHING' || before?.State === 'ACTIVE';
  const usedBefore = establishmentOf(settings.ID, context);
  if (isWorking && before.Acceptor !== null && usedBefore === used) {
    return commit(context, 'peering.write', { settings: { ...settings, Acceptor: before.Acceptor }, establishment: used });
  }
  // The peering is written first, because our mesh gateways take the route to the peer from it.
  await commit(context, 'peering.write', { settings, establishment: '' });
  try {
    const stream = await exchangeSecret(token, context, signal);
    await commit(context, 'peering.bind', { id: settings.ID, establishment: '', stream, peer: token.cluster });
  } catch (error) {
    if (!signal.aborted) await undoWrite(settings.ID, before, usedBefore, context);
    throw error;
  }
  await commit(context, 'peering.write', { settings, establishment: used });
}

/**
 * Exchanges the secret of a token for a stream secret in the accepting cluster, which is the third step. The answer may be lost, so the token
 * stays reserved for the same cluster until that opens a stream.
 */
export async function answerExchange(
  { peerId: id, secret, cluster }: PeeringMessage<'exchange'>,
  context: PeeringContext,
): Promise<PeeringMessage> {
  const establishment = establishmentOf(id, context);
  const claim = JSON.stringify([secret, cluster.TrustDomain, cluster.Datacenter]);
  const isRepeated = establishment.startsWith(RESERVED) && matchesHash(claim, establishment.slice(RESERVED.length));
  if (!isRepeated && !matchesHash(secret, establishment)) {
    return { type: 'refused', reason: 'a new peering token must be generated: invalid peering establishment secret' };
  }
  try {
    checkIsOtherCluster(cluster, context);
    const stream = randomUuid(context.random);
    await commit(context, 'peering.bind', {
      id,
      establishment,
      stream: hashSecret(stream),
      peer: parseClusterIdentity(cluster),
    });
    await setEstablishment(id, RESERVED + hashSecret(claim), context);
    return { type: 'exchanged', secret: stream };
  } catch (error) {
    const { code, message } = LictorError.from(error);
    if (code === 'rejected' || code === 'invalid-argument') return { type: 'refused', reason: message };
    throw error;
  }
}

/** Ends the reservation of a token, when the peer has shown that it has the stream secret. */
export async function endReservation(id: string, context: PeeringContext): Promise<void> {
  if (establishmentOf(id, context).startsWith(RESERVED)) await setEstablishment(id, '', context);
}

function establishmentOf(id: string, { store }: PeeringContext): string {
  return store.reader().get(peeringSecretsTable, id)?.Establishment ?? '';
}

async function setEstablishment(id: string, establishment: string, context: PeeringContext): Promise<void> {
  const row = findPeering(context.store.reader(), id);
  if (row === undefined || !isLivePeering(row)) return;
  await commit(context, 'peering.write', { settings: { ID: id, Name: row.Name, Meta: row.Meta, Acceptor: row.Acceptor }, establishment });
}

function checkIsOtherCluster({ TrustDomain, Datacenter }: ClusterIdentity, { store, datacenter, logger }: PeeringContext): void {
  if (TrustDomain !== readOwnIdentity(store.reader(), datacenter).TrustDomain) return;
  if (Datacenter === datacenter) throw rejected('cannot create a peering within the same cluster');
  logger.warn('the peer has our trust domain: its services can be discovered, but proxies will not trust its roots');
}

function settingsOf(
  request: PeeringTokenRequest | PeeringEstablishRequest,
  acceptor: Acceptor | null,
  { store, random }: PeeringContext,
): PeeringSettings {
  const { PeerName: Name, Partition, Meta } = request;
  const reader = store.reader();
  if (!hasFeature(reader, 'peering')) throw rejected('peering can be used once all servers run a version that has it');
  if (Partition !== '' && Partition !== 'default') throw rejected('Partitions are a Consul Enterprise feature');
  if (!isPeerName(Name)) {
    throw rejected(`${JSON.stringify(Name)} is not a valid peer name: use up to 63 lower-case letters, digits and inner hyphens`);
  }
  const problem = validateNodeMeta(Meta);
  if (problem !== undefined) throw rejected(`meta tags failed validation: ${problem}`);
  return { ID: reader.get(peeringsTable, Name)?.ID ?? randomUuid(random), Name, Meta, Acceptor: acceptor };
}

async function exchangeSecret(token: PeeringToken, context: PeeringContext, leadership: AbortSignal): Promise<string> {
  const { clock, store, datacenter } = context;
  const cluster = readOwnIdentity(store.reader(), datacenter);
  const request = { type: 'exchange', peerId: token.acceptor.PeerID, secret: token.secret.reveal(), cluster } as const;
  const deadline = new AbortController();
  const timer = clock.setTimer(EXCHANGE_TIMEOUT_MS, () => deadline.abort());
  const signal = AbortSignal.any([leadership, deadline.signal]);
  let failure: string | undefined;
  try {
    while (!signal.aborted) {
      try {
        const { answer } = await handshake(token, request, context, signal);
        requireValid(answer.type === 'exchanged' && isUuid(answer.secret), 'stream secret');
        return answer.secret;
      } catch (error) {
        if (!(error instanceof LictorError && error.code === 'unavailable')) throw error;
        failure ??= error.message;
      }
      await sleep(clock, EXCHANGE_PAUSE_MS, leadership);
    }
    throw rejected(`failed to exchange peering secret: ${failure}`);
  } finally {
    timer.cancel();
    deadline.abort();
  }
}

async function undoWrite(id: string, before: PeeringRow | undefined, establishment: string, context: PeeringContext): Promise<void> {
  if (before === undefined) {
    await commit(context, 'peering.state', { id, state: 'DELETING' });
    return commit(context, 'peering.remove', { id });
  }
  await commit(context, 'peering.write', { settings: before, establishment });
  if (before.State === 'TERMINATED') await commit(context, 'peering.state', { id, state: 'TERMINATED' });
}
