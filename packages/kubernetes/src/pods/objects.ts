import { type Deployment, type EndpointSlice, keyOf, type KubeNode, type KubeObject, type Pod, type Service } from '../api/resources.ts';
import type { Container } from '../common/annotation-reader.ts';
import { GROUP, INJECT_STATUS } from '../common/names.ts';

/** consul-k8s gives its pods the same status, and this label besides. They stay its own while both run in one cluster. */
export const OWN_PODS = `${INJECT_STATUS}=injected,!${GROUP}/connect-inject-managed-by`;
/** The slices of Services with a selector change all the time, and only show which of their pods are outside the mesh. */
export const MANAGED_SLICES = 'endpointslice.kubernetes.io/managed-by=endpointslice-controller.k8s.io';
export const MANUAL_SLICES = 'endpointslice.kubernetes.io/managed-by!=endpointslice-controller.k8s.io';
export const IGNORE_LABEL = `${GROUP}/service-ignore`;
export const SERVICE_LABEL = 'kubernetes.io/service-name';
const REGION_LABEL = 'topology.kubernetes.io/region';
const ZONE_LABEL = 'topology.kubernetes.io/zone';
/** This condition of a pod turns true when its sandbox has an address. */
const HAS_NETWORK = 'PodReadyToStartContainers';

/** Cuts a pod down to what the catalog depends on, which is about a tenth of it. */
export function trimPod(pod: Pod): Pod {
  const { metadata, spec, status } = pod;
  const ports = (container: Container): Partial<Container> => pick(container, 'name', 'ports', 'restartPolicy');
  const isRead = (key: string): boolean => key.startsWith(`${GROUP}/`) && key !== `${GROUP}/original-pod`;
  return {
    metadata: {
      ...identify(pod),
      ...pick(metadata, 'labels', 'deletionTimestamp'),
      annotations: Object.fromEntries(Object.entries(metadata.annotations ?? {}).filter(([key]) => isRead(key))),
      ownerReferences: metadata.ownerReferences?.filter(({ controller }) => controller),
    },
    spec: {
      ...pick(spec, 'nodeName', 'serviceAccountName', 'hostNetwork'),
      containers: spec?.containers.map(ports),
      initContainers: spec?.initContainers?.filter((container) => container.ports !== undefined).map(ports),
    },
    status: {
      ...pick(status, 'phase', 'podIP', 'hostIP', 'startTime'),
      conditions: status?.conditions
        ?.filter(({ type }) => type === 'Ready' || type === HAS_NETWORK)
        .map((condition) => pick(condition, 'type', 'status', 'lastTransitionTime')),
    },
  } as Pod;
}

export function trimService(service: Service): Service {
  return {
    metadata: { ...identify(service), labels: pick(service.metadata.labels, IGNORE_LABEL) },
    spec: pick(service.spec, 'type', 'selector', 'clusterIP', 'clusterIPs', 'ports', 'sessionAffinity'),
    status: pick(service.status, 'loadBalancer'),
  } as Service;
}

/** Keeps the names of the pods that get calls. */
export function trimSlice(slice: EndpointSlice): EndpointSlice {
  const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  const endpoints = ready.map(({ targetRef }) => ({ addresses: [], targetRef: pick(targetRef, 'name') }));
  return {
    metadata: { ...identify(slice), labels: pick(slice.metadata.labels, SERVICE_LABEL) },
    addressType: '',
    endpoints,
  } as EndpointSlice;
}

/** Keeps the reason why a Deployment cannot create pods. */
export function trimDeployment(deployment: Deployment): Deployment {
  const conditions = deployment.status?.conditions?.filter(({ type, status }) => type === 'ReplicaFailure' && status === 'True');
  return { metadata: identify(deployment), status: { conditions } } as Deployment;
}

export function trimNode(node: KubeNode): KubeNode {
  return {
    metadata: { ...identify(node), labels: pick(node.metadata.labels, REGION_LABEL, ZONE_LABEL) },
    status: { conditions: [{ type: 'Ready', status: isNodeReady(node) ? 'True' : 'False' }] },
  } as KubeNode;
}

export function hasSelector({ spec }: Service): boolean {
  return Object.keys(spec?.selector ?? {}).length > 0;
}

export function serviceKeyOf({ metadata: { namespace, labels } }: EndpointSlice): string {
  return keyOf({ namespace, name: labels?.[SERVICE_LABEL] ?? '' });
}

export function isNodeReady(node: KubeNode | undefined): boolean {
  return node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

export function localityOf(node: KubeNode | undefined): { readonly Region: string; readonly Zone: string } | undefined {
  const { [REGION_LABEL]: Region, [ZONE_LABEL]: Zone = '' } = node?.metadata.labels ?? {};
  return Region ? { Region, Zone } : undefined;
}

/** Whether the pod may be called. One that terminates may not, although Kubernetes still calls it ready. */
export function isPodReady({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp === undefined && status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

export function isFinished({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Returns the address that only this pod can have. Pods in the network of their node share theirs. */
export function ownAddressOf(pod: Pod): string | undefined {
  return isFinished(pod) || pod.spec?.hostNetwork === true ? undefined : pod.status?.podIP || undefined;
}

/** Returns the pod that really has an address which the status of several shows: the one that got it last. */
export function latestOwner(pods: readonly Pod[]): Pod | undefined {
  const rank = ({ metadata, status }: Pod): string => {
    const network = status?.conditions?.find((condition) => condition.type === HAS_NETWORK && condition.status === 'True');
    const since = network?.lastTransitionTime ?? status?.startTime ?? metadata.creationTimestamp;
    return `${since} ${metadata.deletionTimestamp === undefined ? 1 : 0} ${metadata.uid}`;
  };
  return pods.reduce<Pod | undefined>((latest, pod) => (latest === undefined || rank(pod) > rank(latest) ? pod : latest), undefined);
}

/** Orders objects from the oldest to the newest. Timestamps have whole seconds, so names decide among equal ones. */
export function byAge({ metadata: a }: KubeObject, { metadata: b }: KubeObject): number {
  return compare(a.creationTimestamp, b.creationTimestamp) || compare(a.namespace, b.namespace) || compare(a.name, b.name);
}

function compare(a = '', b = ''): number {
  return a < b ? -1 : Number(a > b);
}

function identify({ metadata }: KubeObject): Partial<KubeObject['metadata']> {
  return pick(metadata, 'name', 'namespace', 'uid', 'resourceVersion', 'creationTimestamp');
}

function pick<T extends object, Key extends keyof T>(object: T | undefined, ...keys: readonly Key[]): Partial<Pick<T, Key>> {
  const picked: Partial<Pick<T, Key>> = {};
  for (const key of keys) if (object?.[key] !== undefined) picked[key] = object[key];
  return picked;
}
