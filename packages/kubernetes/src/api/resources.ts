import type {
  CoreV1Event,
  V1ConfigMap,
  V1Deployment,
  V1EndpointSlice,
  V1Lease,
  V1LimitRange,
  V1Namespace,
  V1Node,
  V1ObjectMeta,
  V1Pod,
  V1ResourceQuota,
  V1Secret,
  V1Service,
  V1ServiceAccount,
} from '@kubernetes/client-node';

/** One of the client's models as the API server sends it. The models have a `Date` where the JSON has text. */
export type Json<Model> = Model extends Date
  ? string
  : Model extends readonly (infer Item)[]
    ? readonly Json<Item>[]
    : Model extends object
      ? { readonly [Key in keyof Model]: Json<Model[Key]> }
      : Model;

/** A value of a schema as the API server stores it, which adds no defaults, so that any field may be absent. */
export type Sparse<T> = T extends readonly (infer Item)[] ? readonly Sparse<Item>[] : { readonly [Key in keyof T]?: Sparse<T[Key]> };

export type ObjectMeta = Json<V1ObjectMeta> & { readonly name: string };

export interface KubeObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
}

/** A model as a stored object, which always has a name. */
export type Stored<Model> = Omit<Json<Model>, 'metadata'> & KubeObject;

/** Where the API serves the objects of one kind. */
export interface ResourceType<T extends KubeObject = KubeObject> {
  /** `v1`, or a group with its version. */
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** This member is never set. It ties the type of the objects to this description. */
  readonly object?: T;
}

/** The name of an object. One that belongs to the whole cluster has no namespace. */
export interface ObjectName {
  readonly name: string;
  readonly namespace?: string | undefined;
}

export function resourceType<T extends KubeObject>(apiVersion: string, kind: string, plural = `${kind.toLowerCase()}s`): ResourceType<T> {
  return { apiVersion, kind, plural };
}

/** Returns `NAMESPACE/NAME`, or the name alone for an object of the whole cluster. */
export function keyOf({ namespace, name }: ObjectName): string {
  return namespace ? `${namespace}/${name}` : name;
}

export function nameOfKey(key: string): ObjectName {
  const slash = key.indexOf('/');
  return slash < 0 ? { name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

export type Pod = Stored<V1Pod>;
export type Service = Stored<V1Service>;
export type ServiceAccount = Stored<V1ServiceAccount>;
export type Namespace = Stored<V1Namespace>;
export type KubeNode = Stored<V1Node>;
export type KubeSecret = Stored<V1Secret>;
export type ConfigMap = Stored<V1ConfigMap>;
export type KubeEvent = Stored<CoreV1Event>;
export type Deployment = Stored<V1Deployment>;
export type EndpointSlice = Stored<V1EndpointSlice>;
export type LimitRange = Stored<V1LimitRange>;
export type ResourceQuota = Stored<V1ResourceQuota>;
export type Lease = Stored<V1Lease>;

export const PODS = resourceType<Pod>('v1', 'Pod');
export const SERVICES = resourceType<Service>('v1', 'Service');
export const SERVICE_ACCOUNTS = resourceType<ServiceAccount>('v1', 'ServiceAccount');
export const NAMESPACES = resourceType<Namespace>('v1', 'Namespace');
export const NODES = resourceType<KubeNode>('v1', 'Node');
export const SECRETS = resourceType<KubeSecret>('v1', 'Secret');
export const CONFIG_MAPS = resourceType<ConfigMap>('v1', 'ConfigMap');
export const LIMIT_RANGES = resourceType<LimitRange>('v1', 'LimitRange');
export const RESOURCE_QUOTAS = resourceType<ResourceQuota>('v1', 'ResourceQuota');
export const EVENTS = resourceType<KubeEvent>('v1', 'Event');
export const DEPLOYMENTS = resourceType<Deployment>('apps/v1', 'Deployment');
export const ENDPOINT_SLICES = resourceType<EndpointSlice>('discovery.k8s.io/v1', 'EndpointSlice');
export const LEASES = resourceType<Lease>('coordination.k8s.io/v1', 'Lease');
