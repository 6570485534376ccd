import { type CheckServiceNode, createSidecarLookup, type HealthCheck, type NodeInfo } from '@lictor/protocol/internal';
import { formatAddress } from '../../text/format.ts';
import { countChecks, type Health, type HealthSummary, worstOf } from './summaries.ts';

/** A service or a proxy on a node, with its own checks and those of the node. */
export type Registration = Omit<CheckServiceNode, 'Node'> & { readonly Node: Pick<NodeInfo, 'Node' | 'Address' | 'TaggedAddresses'> };

/** A registration with its sidecars. Calls through the mesh need both, so they have one health. */
export interface Instance extends Registration {
  readonly sidecars: readonly Registration[];
  readonly health: Health;
}

export interface Deployment {
  readonly instances: readonly Instance[];
  /** The proxies that are no sidecar of one of the instances, such as terminating gateways. */
  readonly otherProxies: readonly Instance[];
}

export function pairSidecars(registrations: readonly Registration[], proxies: readonly Registration[]): Deployment {
  const sidecarsOf = createSidecarLookup(proxies);
  const instances = registrations.map((each) => instanceOf(each, sidecarsOf(each)));
  const paired = new Set(instances.flatMap(({ sidecars }) => sidecars));
  return { instances, otherProxies: proxies.filter((each) => !paired.has(each)).map((each) => instanceOf(each, [])) };
}

/** All that is registered on a node. A sidecar is a part of its instance, and any other proxy is an instance itself. */
export function instancesOn(Node: NodeInfo): readonly Instance[] {
  const checks = Map.groupBy(Node.Checks ?? [], ({ ServiceID }) => ServiceID);
  const all = (Node.Services ?? []).map((Service) => ({ Node, Service, Checks: ['', Service.ID].flatMap((id) => checks.get(id) ?? []) }));
  const { instances, otherProxies } = pairSidecars(
    all.filter((each) => !isProxy(each)),
    all.filter(isProxy),
  );
  return [...instances, ...otherProxies];
}

/** Adds up what the servers add up for the list of services, in which gateways do not count for the services behind them. */
export function summarize({ instances, otherProxies }: Deployment): HealthSummary {
  const count = (wanted: Health): number => instances.filter(({ health }) => health === wanted).length;
  return {
    ...countChecks(checksOf([...instances, ...otherProxies.filter(isProxy)])),
    InstanceCount: instances.length,
    InstancesWarning: count('warning'),
    InstancesCritical: count('critical'),
  };
}

/** The checks of the instances, their sidecars and their nodes, each once. */
export function checksOf(instances: readonly Instance[]): HealthCheck[] {
  const all = instances.flatMap((instance) => [instance, ...instance.sidecars]).flatMap(({ Checks }) => Checks);
  return [...new Map(all.map((check) => [`${check.Node}/${check.CheckID}`, check])).values()];
}

/** The health without the checks of the node and the sidecars. */
export function ownHealthOf({ Checks }: Registration): Health {
  return worstOf(countChecks(Checks.filter(({ ServiceID }) => ServiceID)));
}

export function addressOf({ Node, Service }: Registration): string {
  return Service.SocketPath || formatAddress(Service.Address || Node.Address, Service.Port);
}

export function isProxy({ Service }: Registration): boolean {
  return Service.Kind === 'connect-proxy';
}

function instanceOf(registration: Registration, sidecars: readonly Registration[]): Instance {
  return { ...registration, sidecars, health: worstOf(countChecks([registration, ...sidecars].flatMap(({ Checks }) => Checks))) };
}
