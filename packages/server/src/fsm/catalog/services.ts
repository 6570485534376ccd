import { sameValue } from '@lictor/base';
import { validateServiceMeta } from '@lictor/mesh/internal';
import { meshServiceOf, nodeKey, nodesTable, serviceKey, type ServiceRow, servicesTable } from '../../state/tables/catalog.ts';
import type { StateTxn } from '../../state/types.ts';
import { featureLevelOf } from '../features.ts';
import { CommandFailure } from '../command.ts';
import { MISSING_NODE, removeCheckGroup, syncChecks } from './checks.ts';
import { makeServiceRow, NO_PROXY, sameContent, type ServiceFields } from './rows.ts';
import { assignVirtualIp, releaseVirtualIp } from './virtual-ips.ts';

/** The tagged address that holds the virtual IP of a mesh service, as in Consul. */
export const VIRTUAL_IP_TAG = 'consul-virtual';

/** Creates or updates a service instance. Instances in the mesh get the virtual IP of their service. */
export function ensureService(txn: StateTxn, nodeName: string, service: ServiceFields): ServiceRow | CommandFailure {
  const metaProblem = validateServiceMeta(service.Kind, service.Meta);
  if (metaProblem !== undefined) {
    const message = `Invalid Service Meta for node ${nodeName} and serviceID ${service.ID}: ${metaProblem}`;
    return new CommandFailure('rejected', message);
  }
  const node = txn.get(nodesTable, nodeKey(nodeName));
  if (node === undefined) return new CommandFailure('rejected', MISSING_NODE);
  const addressed = withVirtualIp(txn, service);
  if (addressed instanceof CommandFailure) return addressed;

  const row = makeServiceRow(node.Node, addressed, featureLevelOf(txn));
  const existing = txn.get(servicesTable, serviceKey(node.Node, service.ID));
  if (existing !== undefined && sameContent(existing, row)) return existing;
  const written = txn.put(servicesTable, row);
  const changesChecks = existing === undefined || existing.Service !== row.Service || !sameValue(existing.Tags, row.Tags);
  if (changesChecks) syncChecks(txn, written);
  if (existing !== undefined) releaseUnusedVirtualIps(txn, existing);
  return written;
}

/** Adds the virtual IP of its service to an instance in the mesh, and assigns one if the service has none. */
export function withVirtualIp(txn: StateTxn, service: ServiceFields): ServiceFields | CommandFailure {
  const name = meshServiceOf({ ...service, Proxy: service.Proxy ?? NO_PROXY });
  if (name === '') return service;
  const address = assignVirtualIp(txn, name);
  if (address instanceof CommandFailure) {
    return new CommandFailure(address.code, `failed updating virtual IP: ${address.message}`);
  }
  const virtual = { Address: address, Port: service.Port };
  return { ...service, TaggedAddresses: { ...service.TaggedAddresses, [VIRTUAL_IP_TAG]: virtual } };
}

export function removeService(txn: StateTxn, nodeName: string, serviceId: string): boolean {
  const key = serviceKey(nodeName, serviceId);
  const service = txn.get(servicesTable, key);
  if (service === undefined) return false;
  removeCheckGroup(txn, service);
  txn.remove(servicesTable, key);
  releaseUnusedVirtualIps(txn, service);
  return true;
}

function releaseUnusedVirtualIps(txn: StateTxn, service: ServiceRow): void {
  releaseVirtualIp(txn, service.Service);
  const meshService = meshServiceOf(service);
  if (meshService !== '' && meshService !== service.Service) releaseVirtualIp(txn, meshService);
}
