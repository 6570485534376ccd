import { hash } from 'node:crypto';
import { isObject, joinHostPort } from '@lictor/base';
import { INTERCEPT_TAGS, PARTLY_MESHED_META, SIDECAR_SUFFIX } from '@lictor/mesh/internal';
import type { NodeService, ServiceAddress } from '@lictor/protocol/internal';
import type { KubeNode, Pod, Service } from '../api/resources.ts';
import { isExcludedInbound, type PodOptions } from '../common/annotations.ts';
import { CLUSTER_META } from '../common/cluster-id.ts';
import { DATAPLANE } from '../common/names.ts';
import type { PodGateway } from './gateways.ts';
import type { ProvidedService } from './mesh-services.ts';
import { localityOf } from './objects.ts';

/** The value of the meta `managed-by`. It is consul-k8s's, by which dashboards and scripts find the instances of pods. */
export const MANAGER = 'consul-k8s-endpoints-controller';
/** The meta of an instance that gives a pod its identity and takes no calls, for which its check is critical. */
export const CALLER_ONLY_META = 'k8s-caller-only';
/** The fields of a registration that the controller decides. */
const COMPARED = ['Kind', 'ID', 'Service', 'Tags', 'Address', 'TaggedAddresses', 'Meta', 'Port', 'Weights', 'Locality', 'Proxy'] as const;

/** A service, a sidecar or a gateway, as it is registered. */
export type Instance = Pick<NodeService, 'ID' | 'Service'> &
  Partial<Omit<NodeService, 'Proxy'>> & { readonly Proxy?: Partial<NodeService['Proxy']> };

/** A pod that has an address, with what all its instances have in common. */
export interface Placement {
  readonly pod: Pod;
  readonly node: KubeNode | undefined;
  readonly options: PodOptions;
  readonly partlyMeshed: readonly Service[];
  readonly clusterId: string;
}

/** Returns each service of a pod with its sidecar. Only the first sidecar makes the pod's calls, and gets what is redirected to the pod. */
export function sidecarInstances(placement: Placement, services: readonly ProvidedService[], isHeadless: boolean): Instance[] {
  const { pod, options, partlyMeshed } = placement;
  const isCurrent = options.compatibilityVersion !== '0.2';
  // Without a firewall before it, an application is safe only at the loopback address.
  const LocalServiceAddress = (isCurrent && options.transparent && pod.status?.podIP) || '127.0.0.1';
  const defaults = isCurrent ? { disable_default_timeouts: true } : {};
  const first = {
    Config: { ...defaults, ...(isCurrent && options.transparent && { refuse_denied_calls: true }), ...proxyConfigOf(placement) },
    Upstreams: [...options.upstreams],
    // With `DialedDirectly` the first service gets the calls to all ports of the pod, and not only to its own.
    ...(options.transparent && {
      Mode: 'transparent',
      TransparentProxy: { OutboundListenerPort: 0, DialedDirectly: isHeadless && !isCurrent },
    }),
  };
  return services.flatMap((provided, at) => {
    const { name, port, service, virtual, isExtraPort, isCallerOnly } = provided;
    const id = `${pod.metadata.name}-${name}`;
    const common = commonFields(placement, service?.metadata.name, {
      ...(isExtraPort && { 'k8s-extra-port': 'true' }),
      ...(isCallerOnly && { [CALLER_ONLY_META]: 'true' }),
      ...(isCurrent && service && partlyMeshed.includes(service) && { [PARTLY_MESHED_META]: 'true' }),
      ...(isCurrent && service?.spec?.sessionAffinity === 'ClientIP' && { 'k8s-session-affinity': 'ClientIP' }),
    });
    const Proxy = {
      DestinationServiceName: name,
      DestinationServiceID: id,
      ...(port > 0 && { LocalServiceAddress, LocalServicePort: port }),
      // With the mode of proxy-defaults, a further sidecar could take the outbound listener's port, and make the pod's calls in its own name.
      ...(at === 0 ? first : { Mode: 'direct', Config: { ...defaults, ...options.proxyConfig } }),
    };
    const sidecar = { ID: id + SIDECAR_SUFFIX, Service: name + SIDECAR_SUFFIX, Port: DATAPLANE.publicPort + at, Proxy };
    return [
      { ...common, ID: id, Service: name, Port: port, ...(virtual[0] && { TaggedAddresses: { virtual: virtual[0] } }) },
      { ...common, Kind: 'connect-proxy', ...sidecar, TaggedAddresses: interceptedAddresses(placement, provided, services) },
    ];
  });
}

/** Returns the addresses at which the callers' transparent proxies recognise one service of a pod. */
function interceptedAddresses({ pod, options: { transparent } }: Placement, own: ProvidedService, all: readonly ProvidedService[]) {
  const { port, service, virtual, isExtraPort } = own;
  const siblings = all.filter((each) => !isExtraPort && each.isExtraPort && each.service === service);
  const isBehindProxy = port > 0 && transparent !== undefined && !isExcludedInbound(transparent, port);
  return Object.fromEntries<ServiceAddress>([
    ...virtual.map((address, at) => [at === 0 ? INTERCEPT_TAGS.virtual : INTERCEPT_TAGS.moreVirtual(at + 1), address] as const),
    ...siblings.flatMap((sibling) =>
      sibling.virtual.map((address, at) => [INTERCEPT_TAGS.sibling(at + 1, sibling.name), address] as const),
    ),
    ...(isBehindProxy ? [[INTERCEPT_TAGS.direct, { Address: pod.status?.podIP ?? '', Port: port }] as const] : []),
  ]);
}

export function gatewayInstance(placement: Placement, { name, service }: ProvidedService, { kind, port, wan }: PodGateway): Instance {
  const common = commonFields(placement, service?.metadata.name, {});
  const hasAddresses = kind === 'mesh-gateway' || kind === 'ingress-gateway';
  return {
    ...common,
    Kind: kind,
    ID: placement.pod.metadata.name,
    Service: name,
    Port: port,
    ...(hasAddresses && { TaggedAddresses: { lan: { Address: common.Address, Port: port }, ...(wan && { wan }) } }),
    Proxy: {
      Config: { ...((kind === 'ingress-gateway' || kind === 'api-gateway') && edgeConfigOf(placement)), ...proxyConfigOf(placement) },
    },
  };
}

/** Returns the meta that marks an instance or a node as written by this part of this cluster's controller. */
export function marksOf(clusterId: string): Record<string, string> {
  return { 'synthetic-node': 'true', 'managed-by': MANAGER, [CLUSTER_META]: clusterId };
}

export function isMarked(meta: Readonly<Record<string, string>> | null | undefined, clusterId: string): boolean {
  return meta?.['managed-by'] === MANAGER && meta[CLUSTER_META] === clusterId;
}

/** Returns a text that is equal for an instance and for what the servers answer when they have stored it. */
export function fingerprintOf(instance: Readonly<Partial<Record<(typeof COMPARED)[number], unknown>>>): string {
  const { 'consul-virtual': _assigned, ...TaggedAddresses } = isObject(instance.TaggedAddresses) ? instance.TaggedAddresses : {};
  const decided = { ...instance, TaggedAddresses };
  return hash('sha256', JSON.stringify(COMPARED.map((field) => canonical(decided[field], field === 'Meta'))), 'base64');
}

/** Sorts keys, and drops the empty fields that the servers add and omit. In what users have written an empty value has a meaning. */
function canonical(value: unknown, isVerbatim: boolean): unknown {
  if (Array.isArray(value)) return value.length === 0 && !isVerbatim ? undefined : value.map((item) => canonical(item, isVerbatim));
  if (!isObject(value)) return isVerbatim ? (value ?? undefined) : value || undefined;
  const fields = Object.keys(value)
    .sort()
    .map((key) => [key, canonical(value[key], isVerbatim || key === 'Config')])
    .filter(([, field]) => field !== undefined);
  return fields.length === 0 ? undefined : fields;
}

function commonFields({ pod, node, options, clusterId }: Placement, serviceName: string | undefined, meta: Record<string, string>) {
  const { name, namespace = '', uid = '' } = pod.metadata;
  const locality = localityOf(node);
  return {
    Address: pod.status?.podIP ?? '',
    Tags: [...options.tags],
    // The user's meta comes first, so that no pod can pass as another.
    Meta: {
      ...options.meta,
      ...meta,
      ...marksOf(clusterId),
      'pod-name': name,
      'pod-uid': uid,
      'k8s-namespace': namespace,
      'k8s-service-name': serviceName ?? '',
    },
    Weights: { Passing: options.weight ?? 1, Warning: 1 },
    ...(locality && { Locality: locality }),
  };
}

function proxyConfigOf({ pod, options: { proxyConfig, metrics } }: Placement): Record<string, unknown> {
  return { ...proxyConfig, ...(metrics && { envoy_prometheus_bind_addr: joinHostPort(anyAddressOf(pod), metrics.scrapePort) }) };
}

/** An ingress or API gateway listens on all addresses, so that `kubectl port-forward` reaches it. */
function edgeConfigOf({ pod }: Placement): Record<string, unknown> {
  return { envoy_gateway_no_default_bind: true, envoy_gateway_bind_addresses: { 'all-interfaces': { address: anyAddressOf(pod) } } };
}

function anyAddressOf(pod: Pod): string {
  return pod.status?.podIP?.includes(':') ? '::' : '0.0.0.0';
}
