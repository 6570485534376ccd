import { PEERING_STATES, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { ofPeer } from './imported.ts';
import { foldName, rowKey } from './keys.ts';

const { integer, list, nullable, object, oneOf, record, string } = schema;
type RowOf<S extends schema.Schema<unknown>> = schema.Immutable<schema.Infer<S>>;

/**
 * The addresses and server name by which the dialling cluster reaches the accepting one. `ManualAddresses` come from the operator and take
 * precedence over those that the peer announces.
 */
const acceptor = object({ PeerID: string(), ServerName: string(), Addresses: list(string()), ManualAddresses: list(string()) });
export type Acceptor = RowOf<typeof acceptor>;

/** The settings of a peering. `Acceptor` is null in the accepting cluster. */
export const peeringSettings = object({ ID: string(), Name: string(), Meta: record(string()), Acceptor: nullable(acceptor) });
export type PeeringSettings = RowOf<typeof peeringSettings>;

const peering = object({ ...peeringSettings.fields, State: oneOf(...PEERING_STATES), DeletedAtMs: integer(), ...raftIndex });
export type PeeringRow = RowOf<typeof peering>;
export const peeringsTable: Table<PeeringRow> = {
  name: 'peerings',
  schema: peering,
  key: (row) => rowKey(row.Name),
  indexes: { id: (row) => [row.ID] },
};

/** Whether neither side has deleted the peering. */
export function isLivePeering({ State }: PeeringRow): boolean {
  return State !== 'DELETING' && State !== 'TERMINATED';
}

/**
 * The secrets of a peering, by its id. The accepting cluster stores SHA-256 hashes, and the dialling one the stream secret itself,
 * with the hash of the token that it has used. No endpoint shows them.
 */
const secrets = object({ ID: string(), Establishment: string(), Stream: string(), ...raftIndex });
export const peeringSecretsTable: Table<RowOf<typeof secrets>> = {
  name: 'peering-secrets',
  schema: secrets,
  key: (row) => row.ID,
  indexes: {},
};

/** The trust domain, datacenter and roots that a cluster announces to its peers. */
export const clusterIdentity = object({ TrustDomain: string(), Datacenter: string(), RootPEMs: list(string()) });
export type ClusterIdentity = RowOf<typeof clusterIdentity>;

/**
 * The trust bundle of a live peering. Bundles have their own table, so that a change of a peering's state, such as a lost stream, wakes no
 * proxy.
 */
const trustBundle = object({ PeerName: string(), ...clusterIdentity.fields, ...raftIndex });
export const trustBundlesTable: Table<RowOf<typeof trustBundle>> = {
  name: 'peering-trust-bundles',
  schema: trustBundle,
  key: (row) => rowKey(row.PeerName),
  indexes: { domain: (row) => [row.TrustDomain] },
};

/**
 * An exported service without its instances. `Consumer` is the name that the exporting cluster has for the importing one. A service without
 * `Identities` is outside the mesh.
 */
export const serviceOffer = object({ Service: string(), Consumer: string(), Protocol: string(), Identities: list(string()) });
export type ServiceOffer = RowOf<typeof serviceOffer>;

const importedOffer = object({ PeerName: string(), ...serviceOffer.fields, ...raftIndex });
export const importedOffersTable: Table<RowOf<typeof importedOffer>> = {
  name: 'imported-offers',
  schema: importedOffer,
  key: (row) => offerKey(row.PeerName, row.Service),
  indexes: {},
};

/** The key of an imported service, under which it also holds its virtual IP. */
export function offerKey(peer: string, service: string): string {
  return ofPeer(peer, foldName(service));
}

/** The size of all rows that were imported from a peer, as the length of their JSON. */
const usage = object({ PeerName: string(), Size: integer(), ...raftIndex });
export const importedUsageTable: Table<RowOf<typeof usage>> = {
  name: 'imported-usage',
  schema: usage,
  key: (row) => rowKey(row.PeerName),
  indexes: {},
};

/** The key of the system metadata row that names the leader's node, to which mesh gateways route the streams of peers. */
export const PEERING_LEADER_KEY = 'peering-leader';
