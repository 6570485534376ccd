import { sameValue } from '@lictor/base';
import { rejected, schema } from '@lictor/protocol/internal';
import { rowKey } from '../../state/tables/keys.ts';
import {
  type ClusterIdentity,
  clusterIdentity,
  importedOffersTable,
  isLivePeering,
  offerKey,
  PEERING_LEADER_KEY,
  type PeeringRow,
  peeringSecretsTable,
  peeringSettings,
  peeringsTable,
  serviceOffer,
  trustBundlesTable,
} from '../../state/tables/peerings.ts';
import { systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { exportedInstance, ImportedCatalog, importedSize } from '../catalog/imported.ts';
import { type CommandHandlers, nonThrowingHandler } from '../command.ts';

const { guard, integer, list, object, oneOf, optional, string } = schema;
const NEW = { CreateIndex: 0, ModifyIndex: 0 };

/**
 * The bodies of the peering commands. A command names its peering by id, so that a delayed command cannot change a newer peering with the
 * same name.
 */
const BODIES = {
  /** Creates a peering or changes its settings. In the accepting cluster `establishment` replaces the secret of the last token. */
  'peering.write': object({ settings: peeringSettings, establishment: string() }),
  /** Uses up the establishment secret, and binds the peering to the peer's trust domain and to a new stream secret. */
  'peering.bind': object({ id: string(), establishment: string(), stream: string(), peer: clusterIdentity }),
  /** Stores the present roots and server addresses of the peer. */
  'peering.update': object({ id: string(), roots: list(string()), addresses: list(string()) }),
  'peering.state': object({ id: string(), state: oneOf('ACTIVE', 'FAILING', 'DELETING', 'TERMINATED') }),
  'peering.import': object({
    id: string(),
    service: string(),
    offer: optional(serviceOffer),
    instances: list(exportedInstance),
    maxSize: integer(),
  }),
  /** Removes imported instances by their key, and services that have none left. */
  'peering.withdraw': object({ id: string(), instances: list(string()), services: list(string()) }),
  /** Removes a peering that was marked for deletion, once its imported rows have been withdrawn. */
  'peering.remove': object({ id: string() }),
  'peering.leader': object({ node: string() }),
};
export type PeeringCommand = keyof typeof BODIES;
export type PeeringBody<Type extends PeeringCommand> = schema.Immutable<schema.Infer<(typeof BODIES)[Type]>>;

const APPLY: { readonly [Type in PeeringCommand]: (txn: StateTxn, body: PeeringBody<Type>) => void } = {
  'peering.write': (txn, { settings, establishment }) => {
    const existing = txn.get(peeringsTable, rowKey(settings.Name));
    const isAcceptor = settings.Acceptor === null;
    if (existing !== undefined) checkRewrite(existing, settings.ID, isAcceptor);
    const State = existing !== undefined && isLivePeering(existing) ? existing.State : isAcceptor ? 'PENDING' : 'ESTABLISHING';
    txn.put(peeringsTable, { ...settings, State, DeletedAtMs: 0, ...NEW });
    const Stream = txn.get(peeringSecretsTable, settings.ID)?.Stream ?? '';
    txn.put(peeringSecretsTable, { ID: settings.ID, Establishment: establishment, Stream, ...NEW });
  },
  'peering.bind': (txn, { id, establishment, stream, peer }) => {
    const { Name } = requireLive(txn, id);
    if (txn.get(peeringSecretsTable, id)?.Establishment !== establishment) throw rejected('invalid establishment secret');
    checkTrustDomainIsFree(txn, Name, peer);
    txn.put(peeringSecretsTable, { ID: id, Establishment: '', Stream: stream, ...NEW });
    txn.put(trustBundlesTable, { PeerName: Name, ...peer, ...NEW });
  },
  'peering.update': (txn, { id, roots, addresses }) => {
    const row = requireLive(txn, id);
    const bundle = txn.get(trustBundlesTable, rowKey(row.Name));
    if (bundle !== undefined && !sameValue(bundle.RootPEMs, roots)) txn.put(trustBundlesTable, { ...bundle, RootPEMs: roots });
    // An empty list of addresses is ignored, because without the last known ones the peer could never be dialled again.
    if (row.Acceptor === null || addresses.length === 0 || sameValue(row.Acceptor.Addresses, addresses)) return;
    txn.put(peeringsTable, { ...row, Acceptor: { ...row.Acceptor, Addresses: addresses } });
  },
  'peering.state': (txn, { id, state }) => {
    const row = findPeering(txn, id);
    if (row === undefined || row.State === state || (!isLivePeering(row) && state !== 'DELETING')) return;
    const changed = txn.put(peeringsTable, { ...row, State: state, DeletedAtMs: state === 'DELETING' ? txn.timeMs : 0 });
    if (isLivePeering(changed)) return;
    txn.remove(peeringSecretsTable, id);
    txn.remove(trustBundlesTable, rowKey(row.Name));
  },
  'peering.import': (txn, { id, service, offer, instances, maxSize }) => {
    const { Name } = requireLive(txn, id);
    const catalog = new ImportedCatalog(txn, Name);
    if (offer !== undefined) catalog.putOffer(offer);
    if (txn.get(importedOffersTable, offerKey(Name, service)) === undefined) throw rejected('instances of a service that was not offered');
    for (const instance of instances) catalog.putInstance(service, instance);
    if (importedSize(txn, Name) > maxSize) throw rejected(`the services of a peer may take up at most ${maxSize} bytes`);
  },
  'peering.withdraw': (txn, { id, instances, services }) => {
    const row = findPeering(txn, id);
    if (row === undefined) return;
    const catalog = new ImportedCatalog(txn, row.Name);
    for (const key of instances) catalog.removeInstance(key);
    for (const service of services) catalog.removeOffer(service);
  },
  'peering.remove': (txn, { id }) => {
    const row = findPeering(txn, id);
    if (row?.State === 'DELETING') txn.remove(peeringsTable, rowKey(row.Name));
  },
  'peering.leader': (txn, { node }) => {
    if (txn.get(systemMetadataTable, PEERING_LEADER_KEY)?.Value === node) return;
    txn.put(systemMetadataTable, { Key: PEERING_LEADER_KEY, Value: node, ...NEW });
  },
};

/** @throws LictorError `rejected` */
export function applyPeeringCommand<Type extends PeeringCommand>(txn: StateTxn, type: Type, body: PeeringBody<Type>): void {
  APPLY[type](txn, body);
}

export const peeringCommands: CommandHandlers = Object.fromEntries(
  (Object.keys(BODIES) as PeeringCommand[]).map((type) => [
    type,
    nonThrowingHandler(type, guard<PeeringBody<PeeringCommand>>(BODIES[type]), (txn, body) => applyPeeringCommand(txn, type, body)),
  ]),
);

export function findPeering(reader: StateReader, id: string): PeeringRow | undefined {
  const [row] = reader.find(peeringsTable, 'id', id);
  return row;
}

/**
 * Rejects a trust domain that another peering has. Proxies choose roots by trust domain, so either peer could then issue the other's
 * identities.
 */
export function checkTrustDomainIsFree(reader: StateReader, name: string, { TrustDomain }: ClusterIdentity): void {
  const [holder] = reader.find(trustBundlesTable, 'domain', TrustDomain);
  if (holder !== undefined && holder.PeerName !== name) throw rejected(`another peering has the trust domain ${TrustDomain}`);
}

function checkRewrite({ ID, Name, State, Acceptor }: PeeringRow, id: string, isAcceptor: boolean): void {
  if (State === 'DELETING') throw rejected('cannot write to peering that is marked for deletion');
  if (ID !== id) throw rejected(`A peering already exists with the name "${Name}" and a different ID "${ID}"`);
  if ((Acceptor === null) === isAcceptor) return;
  const other = isAcceptor ? 'already an established peering' : 'an existing peering expecting to be dialed';
  throw rejected(`cannot create peering with name: "${Name}"; there is ${other}`);
}

function requireLive(reader: StateReader, id: string): PeeringRow {
  const row = findPeering(reader, id);
  if (row === undefined || !isLivePeering(row)) throw rejected('the peering was deleted');
  return row;
}
