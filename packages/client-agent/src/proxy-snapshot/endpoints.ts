import { crc32 } from 'node:zlib';
import { sameValue } from '@lictor/base';
import type { CheckServiceNode, MeshEndpoint, MeshLocality } from '@lictor/protocol/internal';

/** The instances of a target, each list sorted by id. Only the healthy ones may be called. */
export interface EndpointsByHealth {
  readonly healthy: readonly MeshEndpoint[];
  readonly unhealthy: readonly MeshEndpoint[];
  /** The instances ask that each caller stays with one of them. */
  readonly hasAffinity?: boolean;
}

export const NO_ENDPOINTS: EndpointsByHealth = { healthy: [], unhealthy: [] };

/** The meta of the instances behind a Kubernetes Service with `sessionAffinity`. */
const AFFINITY_META = 'k8s-session-affinity';

/** A list in the cache is converted once for all proxies that read it. */
const converted = new WeakMap<readonly CheckServiceNode[], EndpointsByHealth>();
const convertedForOnlyPassing = new WeakMap<readonly CheckServiceNode[], EndpointsByHealth>();
/** An unchanged endpoint stays the same object, because each proxy compares a new list with its last. */
const lastEndpoints = new WeakMap<CheckServiceNode['Service'], MeshEndpoint>();

/**
 * Turns instances into endpoints. Those without a usable port or identity are left out.
 * @param service the identity that all of them have. Undefined for a prepared query, which may find instances of several services
 * @param onlyPassing whether a warning makes an instance unhealthy
 */
export function endpointsOf(instances: readonly CheckServiceNode[], service?: string, onlyPassing = false): EndpointsByHealth {
  const known = onlyPassing ? convertedForOnlyPassing : converted;
  let endpoints = known.get(instances);
  if (endpoints === undefined) {
    const convert = (group: readonly CheckServiceNode[] = []): readonly MeshEndpoint[] =>
      group.flatMap((instance) => endpointOf(instance, service) ?? []).sort((a, b) => (a.ID < b.ID ? -1 : 1));
    const groups = Map.groupBy(instances, (instance) => isHealthy(instance, onlyPassing));
    const hasAffinity = groups.get(true)?.every(({ Service }) => Service.Meta?.[AFFINITY_META] === 'ClientIP');
    endpoints = { healthy: convert(groups.get(true)), unhealthy: convert(groups.get(false)), ...(hasAffinity && { hasAffinity }) };
    known.set(instances, endpoints);
  }
  return endpoints;
}

/** Leaves a caller one healthy endpoint: that of its last snapshot while it is healthy, or else one that its `key` chooses. */
export function pinEndpoint({ healthy, unhealthy }: EndpointsByHealth, key: string, last: readonly MeshEndpoint[] = []): EndpointsByHealth {
  const pinned = healthy.find(({ ID }) => last.length === 1 && ID === last[0]?.ID) ?? healthy[crc32(key) % healthy.length];
  // Envoy would fail over while few of all endpoints are healthy.
  return pinned === undefined ? { healthy, unhealthy } : { healthy: [pinned], unhealthy: [] };
}

export function mapEndpoints({ healthy, unhealthy }: EndpointsByHealth, edit: (endpoint: MeshEndpoint) => MeshEndpoint): EndpointsByHealth {
  return { healthy: healthy.map(edit), unhealthy: unhealthy.map(edit) };
}

export function joinEndpoints(parts: readonly EndpointsByHealth[]): EndpointsByHealth {
  return { healthy: parts.flatMap(({ healthy }) => healthy), unhealthy: parts.flatMap(({ unhealthy }) => unhealthy) };
}

/** A subset's `OnlyPassing` applies to the instances behind a terminating gateway, and not to the gateway itself. */
export function isHealthy({ Service, Checks }: CheckServiceNode, onlyPassing: boolean): boolean {
  const excludesWarnings = (onlyPassing && Service.Kind !== 'terminating-gateway') || Service.Weights.Warning < 1;
  return !Checks.some(({ Status }) => Status === 'critical' || (Status === 'warning' && excludesWarnings));
}

function endpointOf({ Node, Service, Checks }: CheckServiceNode, service: string | undefined): MeshEndpoint | undefined {
  const identity = service ?? (Service.Connect.Native ? Service.Service : Service.Proxy.DestinationServiceName);
  const Weight = Math.max(1, Checks.some(({ Status }) => Status === 'warning') ? Service.Weights.Warning : Service.Weights.Passing);
  if (identity === '' || Service.Port < 1 || Service.Port > 65_535) return undefined;
  const Locality = localityOf(Service.Locality) ?? localityOf(Node.Locality);
  const endpoint: MeshEndpoint = {
    ID: `${Node.Node}/${Service.ID}`,
    Host: Service.Address || Node.Address,
    Port: Service.Port,
    Service: identity,
    Datacenter: Node.Datacenter,
    Weight,
    ...(Locality !== undefined && { Locality }),
  };
  if (!sameValue(lastEndpoints.get(Service), endpoint)) lastEndpoints.set(Service, endpoint);
  return lastEndpoints.get(Service);
}

/** Accepts both spellings of the keys, because the catalog stores a locality as the user wrote it. */
export function localityOf(written: Readonly<Record<string, string>> | undefined): MeshLocality | undefined {
  const Region = written?.['Region'] ?? written?.['region'] ?? '';
  return Region === '' ? undefined : { Region, Zone: written?.['Zone'] ?? written?.['zone'] ?? '' };
}
