import type { EndpointSlice, KubeNode, Service } from '../api/resources.ts';
import type { Settings } from '../common/settings.ts';
import type { CopyOptions } from './annotations.ts';

export type Endpoint = NonNullable<EndpointSlice['endpoints']>[number];

/** A place at which a Service can be reached. Each becomes one instance in the catalog. */
export interface ServiceTarget {
  /** The address from which the ID of the instance is made. For a node port it is that of the pod. */
  readonly key: string;
  readonly address: string;
  readonly port: number;
  readonly endpoint?: Endpoint;
  /** Only a target that is the pod itself has a readiness, because the others lead to any ready pod. */
  readonly isReady?: boolean;
}

/** A Service with the objects that decide where it can be reached. */
export interface ServiceView {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  readonly nodeNamed: (name: string) => KubeNode | undefined;
}

type PortChoice = CopyOptions['port'];
type NodePortSyncType = Settings['syncCatalog']['nodePortSyncType'];

const ADDRESS_TYPES: Readonly<Record<NodePortSyncType, readonly string[]>> = {
  ExternalFirst: ['ExternalIP', 'InternalIP'],
  ExternalOnly: ['ExternalIP'],
  InternalOnly: ['InternalIP'],
};

/** Returns the targets of a Service. One whose endpoint is moving between two slices is returned twice. */
export function targetsOf(view: ServiceView, choice: PortChoice, nodePortSyncType: NodePortSyncType): ServiceTarget[] {
  const { spec, status } = view.service;
  const port = portOf(view.service, choice);
  const at = (address: string | undefined): ServiceTarget[] => (address ? [{ key: address, address, port }] : []);
  if (spec?.externalIPs?.length) return spec.externalIPs.flatMap(at);
  switch (spec?.type) {
    case 'LoadBalancer':
      return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => at(ip || hostname));
    case 'NodePort':
      return view.slices.flatMap((slice) => nodeTargets(slice, port, view.nodeNamed, ADDRESS_TYPES[nodePortSyncType]));
    case 'ClusterIP':
      return view.slices.flatMap((slice) => podTargets(slice, podPortOf(slice, choice, view.service) ?? port));
    default:
      return [];
  }
}

function portOf({ spec }: Service, choice: PortChoice): number {
  if (typeof choice === 'number') return choice;
  const chosen = spec?.ports?.find(({ name }) => choice === undefined || name === choice);
  return (spec?.type === 'NodePort' ? chosen?.nodePort : undefined) ?? chosen?.port ?? 0;
}

/** The ports of a slice have no fixed order, so the Service's first port is found by its name. */
function podPortOf({ ports }: EndpointSlice, choice: PortChoice, { spec }: Service): number | undefined {
  if (typeof choice === 'number') return choice;
  const wanted = choice ?? spec?.ports?.[0]?.name ?? '';
  return (ports?.find(({ name = '' }) => name === wanted) ?? (choice === undefined ? ports?.[0] : undefined))?.port;
}

function podTargets({ endpoints }: EndpointSlice, port: number): ServiceTarget[] {
  return (endpoints ?? []).flatMap((endpoint) => {
    // Kubernetes defines an unknown readiness as ready. Slices that people write usually state none.
    const isReady = endpoint.conditions?.ready ?? true;
    return endpoint.addresses.map((address) => ({ key: address, address, port, endpoint, isReady }));
  });
}

function nodeTargets(
  { endpoints }: EndpointSlice,
  port: number,
  nodeNamed: ServiceView['nodeNamed'],
  types: readonly string[],
): ServiceTarget[] {
  return (endpoints ?? []).flatMap((endpoint) => {
    const addresses = nodeNamed(endpoint.nodeName ?? '')?.status?.addresses ?? [];
    const [found] = types.flatMap((wanted) => addresses.filter(({ type }) => type === wanted));
    return found === undefined ? [] : endpoint.addresses.map((key) => ({ key, address: found.address, port, endpoint }));
  });
}
