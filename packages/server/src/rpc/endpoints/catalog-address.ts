import { isIPv4 } from 'node:net';
import { LictorError, type ManualIpsReply } from '@lictor/protocol/internal';
import { virtualIpOf } from '../../fsm/catalog/virtual-ips.ts';
import { type AssignManualIpsBody, VIRTUAL_IP_ASSIGN_MANUAL } from '../../fsm/commands/virtual-ip.ts';
import { mayReadInstance, visible } from '../../queries/acl.ts';
import { findDirectInstances, findStrictServices } from '../../queries/allowed-upstreams.ts';
import { foldAddress } from '../../state/tables/keys.ts';
import { nodesTable } from '../../state/tables/nodes.ts';
import { servicesTable } from '../../state/tables/services.ts';
import type { ReadEndpoint, ReadEndpoints, WriteEndpoint, WriteEndpoints } from '../types.ts';

const MAX_MANUAL_IPS = 8;

const virtualIp: ReadEndpoint<'Catalog.VirtualIp'> = (reader, { service }) => virtualIpOf(reader, service) ?? '';

const strictServices: ReadEndpoint<'Catalog.StrictServices'> = (reader, { at }, context) => {
  const { authorizer } = context;
  const instances =
    at && findDirectInstances(reader, at.address, at.port).filter(({ Node, Service }) => mayReadInstance(authorizer, Node, Service));
  const among = instances?.map(({ Proxy }) => Proxy.DestinationServiceName);
  return visible(context, findStrictServices(reader, among), ({ Name }) => authorizer.allows('service', Name, 'read'));
};

/** Looks for nodes first, because service instances often repeat the address of their node. */
const addressOwner: ReadEndpoint<'Catalog.AddressOwner'> = (reader, request, context) => {
  const { authorizer } = context;
  const address = foldAddress(request.address);
  for (const { Node: name } of reader.find(nodesTable, 'address', address)) {
    if (authorizer.allows('node', name, 'read')) return { kind: 'node', name };
    context.noteFiltered();
  }
  for (const { Node: node, Service: name } of reader.find(servicesTable, 'address', address)) {
    if (mayReadInstance(authorizer, node, name)) return { kind: 'service', name };
    context.noteFiltered();
  }
  return null;
};

export const catalogAddressReads = {
  'Catalog.VirtualIp': virtualIp,
  'Catalog.StrictServices': strictServices,
  'Catalog.AddressOwner': addressOwner,
} satisfies ReadEndpoints;

/** Assigns further virtual IPs to a service. Transparent proxies route traffic for these addresses to it. */
const assignManualIps: WriteEndpoint<'Catalog.AssignManualIps'> = async ({ service, addresses }, context) => {
  if (addresses.length > MAX_MANUAL_IPS) {
    throw new LictorError('rejected', `cannot associate more than ${MAX_MANUAL_IPS} manual virtual IPs with the same service`);
  }
  const invalid = addresses.find((address) => !isIPv4(address));
  if (invalid !== undefined) throw new LictorError('rejected', `${JSON.stringify(invalid)} is not a valid IPv4 address`);
  const body: AssignManualIpsBody = { service, addresses: [...new Set(addresses)].sort() };
  const { index, result } = await context.propose<ManualIpsReply>(VIRTUAL_IP_ASSIGN_MANUAL, body);
  return { index, value: result };
};

export const catalogAddressWrites = { 'Catalog.AssignManualIps': assignManualIps } satisfies WriteEndpoints;
