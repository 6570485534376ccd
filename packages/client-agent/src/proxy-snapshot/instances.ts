import { memoised } from '@lictor/base';
import { translateCheckedInstances } from '@lictor/mesh/internal';
import type { ChainTarget, CheckServiceNode } from '@lictor/protocol/internal';
import { type EndpointsByHealth, endpointsOf, isHealthy } from './endpoints.ts';
import { isUnanswered, type Outcome, type SnapshotReads } from './reads.ts';

/** The instances of a service, or of one of its subsets, in one datacenter. */
export interface Selection {
  readonly service: string;
  readonly datacenter: string;
  readonly subset: ChainTarget['Subset'];
}

const IS_GATEWAY = 'Service.Kind == "terminating-gateway"';
/** A list in the cache is searched once for all proxies that read it. */
const gatewaysAmong = memoised((instances: readonly CheckServiceNode[]) => instances.filter(isGateway));

/** The service's own instances, which a terminating gateway calls. */
export function readOwnInstances(selection: Selection, reads: SnapshotReads): Outcome<EndpointsByHealth> {
  const { service, subset } = selection;
  const { value, error } = readHealth(selection, { connect: false, filter: subset.Filter ?? '' }, reads);
  return { value: value && endpointsOf(value, service, subset.OnlyPassing), error };
}

/**
 * The sidecars, native instances and terminating gateways that accept calls from the mesh. A subset does not select among the gateways. It selects
 * among the instances behind them, and while none of those is healthy the gateways count as unhealthy, so that callers fail over.
 */
export function readMeshInstances(
  selection: Selection,
  reads: SnapshotReads,
): Outcome<EndpointsByHealth> & { readonly hasGateways: boolean } {
  const { service, datacenter, subset } = selection;
  const filter = subset.Filter ? `${IS_GATEWAY} or (${subset.Filter})` : '';
  const { value, error } = readHealth(selection, { connect: true, filter }, reads);
  if (value === undefined) return { value, error, hasGateways: false };
  const convert = (instances: readonly CheckServiceNode[]): EndpointsByHealth =>
    endpointsOf(translateCheckedInstances(reads.config, datacenter, instances), service, subset.OnlyPassing);
  if (gatewaysAmong(value).length === 0) return { value: convert(value), hasGateways: false };

  const behind = readHealth(selection, { connect: false, filter: subset.Filter ?? '' }, reads);
  if (isUnanswered(behind)) return { value: undefined, hasGateways: true };
  if (!hasNoHealthyInstance(behind, subset)) return { value: convert(value), hasGateways: true };
  const gateways = convert(gatewaysAmong(value));
  const { healthy, unhealthy } = convert(value.filter((instance) => !isGateway(instance)));
  return { value: { healthy, unhealthy: [...unhealthy, ...gateways.healthy, ...gateways.unhealthy] }, hasGateways: true };
}

/**
 * Whether it is certain that a terminating gateway has no instance to call. The caller's token may see fewer instances than the gateway's, and a
 * service with a `Destination` has none at all.
 */
function hasNoHealthyInstance(
  { value, isFiltered }: Outcome<readonly CheckServiceNode[]>,
  { Filter, OnlyPassing = false }: Selection['subset'],
): boolean {
  if (value === undefined || isFiltered === true) return false;
  return value.length === 0 ? Boolean(Filter) : !value.some((instance) => isHealthy(instance, OnlyPassing));
}

function isGateway({ Service }: CheckServiceNode): boolean {
  return Service.Kind === 'terminating-gateway';
}

function readHealth(
  { service, datacenter }: Selection,
  query: { readonly connect: boolean; readonly filter: string },
  { read, token, omissions }: SnapshotReads,
): Outcome<readonly CheckServiceNode[]> {
  const outcome = read('Health.ServiceNodes', { service, ...query }, { token, datacenter });
  if (outcome.isFiltered === true) {
    omissions?.add(`instances of ${service}`, `node:read for their nodes${query.connect ? ', or service:read for their proxies' : ''}`);
  }
  return outcome;
}
