import { requireAccess } from '@lictor/mesh/internal';
import {
  exportedServiceSni,
  type ImportedService,
  type PeeringRoutes,
  peeringServerName,
  type PeerTrustBundle,
} from '@lictor/protocol/internal';
import { virtualIpOf } from '../../fsm/catalog/virtual-ips.ts';
import { findConsumers, findExports, isMeshName } from '../../queries/exports.ts';
import { contextOfPeer, readerOfPeer } from '../../queries/peer-view.ts';
import {
  addressesOfAcceptor,
  findServerAddresses,
  lanAddressOf,
  peersThroughGateways,
  withHealth,
} from '../../queries/peering-addresses.ts';
import { foldName, keyPrefix, rowKey } from '../../state/tables/keys.ts';
import {
  importedOffersTable,
  isLivePeering,
  offerKey,
  PEERING_LEADER_KEY,
  peeringsTable,
  trustBundlesTable,
} from '../../state/tables/peerings.ts';
import { servicesTable } from '../../state/tables/catalog.ts';
import { systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadEndpoints } from '../types.ts';
import { readTrustDomain } from './connect-ca.ts';

/** The reads by which proxies and mesh gateways learn about peers. */
export const peeringMeshReads = {
  'Peering.ImportedService': (reader, { peer, service }, context) => {
    requireAccess(contextOfPeer(context, peer).authorizer, 'service', service, 'read');
    return readImportedService(reader, peer, service);
  },
  'Peering.TrustBundles': (reader, { service }) =>
    reader.count(trustBundlesTable) === 0 ? [] : findConsumers(reader, service).flatMap((peer) => readTrustBundle(reader, peer) ?? []),
  'Peering.Routes': (reader, _request, { datacenter }) => {
    const TrustBundles = [...reader.scan(trustBundlesTable)].flatMap(({ PeerName }) => readTrustBundle(reader, PeerName) ?? []);
    const peers = new Set(TrustBundles.map(({ PeerName }) => PeerName));
    const Exports = (peers.size === 0 ? [] : findExports(reader))
      .map(({ Service, Consumers }) => ({ Service, Consumers: { Peers: Consumers.Peers.filter((peer) => peers.has(peer)) } }))
      .filter(({ Service, Consumers }) => Consumers.Peers.length > 0 && isMeshName(Service));
    const Passthroughs = [...TrustBundles.flatMap((bundle) => routesToImports(reader, bundle)), ...routesToServers(reader, datacenter)];
    return { TrustBundles, Exports, Passthroughs };
  },
} satisfies ReadEndpoints;

function readImportedService(reader: StateReader, peer: string, service: string): ImportedService | null {
  const TrustBundle = readTrustBundle(reader, peer);
  const offer = reader.get(importedOffersTable, offerKey(peer, service));
  if (TrustBundle === undefined || offer === undefined || offer.Identities.length === 0) return null;
  const { Service, Consumer, Protocol, Identities } = offer;
  const SNI = exportedServiceSni(Service, Consumer, TrustBundle.TrustDomain);
  return { Service, TrustBundle, Protocol, SNI, Identities, VirtualIP: virtualIpOf(reader, offerKey(peer, service)) ?? '' };
}

/**
 * Returns a peer's trust bundle. A peer that claims our own trust domain has none, because its roots could then vouch for our identities.
 */
function readTrustBundle(reader: StateReader, peer: string): PeerTrustBundle | undefined {
  const row = reader.get(trustBundlesTable, rowKey(peer));
  if (row === undefined || row.TrustDomain === readTrustDomain(reader)) return undefined;
  const { PeerName, TrustDomain, Datacenter, RootPEMs } = row;
  return { PeerName, TrustDomain, Datacenter, RootPEMs };
}

function routesToImports(reader: StateReader, { PeerName, TrustDomain }: PeerTrustBundle): PeeringRoutes['Passthroughs'] {
  const catalog = readerOfPeer(reader, PeerName);
  const offers = [...reader.scan(importedOffersTable, keyPrefix(PeerName))].filter(({ Identities }) => Identities.length > 0);
  return offers.map(({ Service, Consumer }) => {
    const gateways = withHealth(catalog, catalog.find(servicesTable, 'connect', foldName(Service)));
    const healthy = gateways.filter(({ Checks }) => Checks.every(({ Status }) => Status !== 'critical'));
    return { SNI: exportedServiceSni(Service, Consumer, TrustDomain), Addresses: healthy.map(lanAddressOf) };
  });
}

function routesToServers(reader: StateReader, datacenter: string): PeeringRoutes['Passthroughs'] {
  if (!peersThroughGateways(reader)) return [];
  const routes = new Map<string, readonly string[]>();
  for (const row of reader.scan(peeringsTable)) {
    if (row.Acceptor !== null && isLivePeering(row)) routes.set(row.Acceptor.ServerName, addressesOfAcceptor(row.Acceptor));
  }
  const leader = reader.get(systemMetadataTable, PEERING_LEADER_KEY)?.Value;
  routes.set(peeringServerName(datacenter, readTrustDomain(reader)), findServerAddresses(reader, leader));
  return Array.from(routes, ([SNI, Addresses]) => ({ SNI, Addresses }));
}
