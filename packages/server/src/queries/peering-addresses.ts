import { type HostPort, isObject, joinHostPort } from '@lictor/base';
import { type CheckServiceNode, isSameName } from '@lictor/protocol/internal';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { CONSUL_SERVICE, nodeKey, nodesTable, type ServiceRow, servicesTable } from '../state/tables/catalog.ts';
import type { Acceptor } from '../state/tables/peerings.ts';
import type { StateReader } from '../state/types.ts';
import { createCheckLookup } from './instances.ts';

export function peersThroughGateways(reader: StateReader): boolean {
  const settings = readConfigEntry(reader, 'mesh', 'mesh')?.Peering;
  return isObject(settings) && settings.PeerThroughMeshGateways === true;
}

/** Joins each instance with its node and its checks. */
export function withHealth(reader: StateReader, rows: Iterable<ServiceRow>): readonly CheckServiceNode[] {
  const checksOf = createCheckLookup(reader);
  return [...rows].flatMap((Service) => {
    const Node = reader.get(nodesTable, nodeKey(Service.Node));
    return Node === undefined ? [] : { Node, Service, Checks: checksOf(Service.Node, Service.ID) };
  });
}

export function findMeshGateways(reader: StateReader): readonly CheckServiceNode[] {
  return withHealth(reader, reader.find(servicesTable, 'gateway', 'mesh-gateway'));
}

export function lanAddressOf({ Node, Service }: CheckServiceNode): string {
  return joinHostPort(Service.Address || Node.Address, Service.Port);
}

export function wanAddressOf({ Node, Service }: CheckServiceNode): HostPort {
  const wan = Service.TaggedAddresses?.['wan'];
  return { host: wan?.Address || Service.Address || Node.TaggedAddresses?.['wan'] || Node.Address, port: wan?.Port || Service.Port };
}

/** The `grpc_tls` ports of all servers, or of one. */
export function findServerAddresses(reader: StateReader, node?: string): readonly string[] {
  return withHealth(reader, reader.find(servicesTable, 'service', CONSUL_SERVICE)).flatMap(({ Node, Service }) => {
    const port = Number(Service.Meta?.['grpc_tls_port']);
    return port > 0 && (node === undefined || isSameName(node, Node.Node)) ? joinHostPort(Node.Address, port) : [];
  });
}

/** Returns the addresses at which peers dial this cluster: its mesh gateways when peering goes through them, otherwise its servers. */
export function findAnnouncedAddresses(reader: StateReader): readonly string[] {
  if (!peersThroughGateways(reader)) return findServerAddresses(reader);
  return findMeshGateways(reader)
    .map(wanAddressOf)
    .map(({ host, port }) => joinHostPort(host, port));
}

export function addressesOfAcceptor({ ManualAddresses, Addresses }: Acceptor): readonly string[] {
  return ManualAddresses.length > 0 ? ManualAddresses : Addresses;
}
