import type { CheckServiceNode, MeshEndpoint, MeshLocality } from '@lictor/protocol';

/** A list in the cache is converted once for all proxies that read it. */
const converted = new WeakMap<readonly CheckServiceNode[], readonly MeshEndpoint[]>();

/**
 * The instances that can be called, sorted by their id.
 * @param service the identity that all of them have. Undefined for a prepared query, which may find instances of several services
 */
export function endpointsOf(instances: readonly CheckServiceNode[], service?: string): readonly MeshEndpoint[] {
  let endpoints = converted.get(instances);
  if (endpoints === undefined) {
    endpoints = instances.flatMap((instance) => endpointOf(instance, service) ?? []).sort((a, b) => (a.ID < b.ID ? -1 : 1));
    converted.set(instances, endpoints);
  }
  return endpoints;
}

function endpointOf({ Node, Service, Checks }: CheckServiceNode, service: string | undefined): MeshEndpoint | undefined {
  const identity = service ?? (Service.Connect.Native ? Service.Service : Service.Proxy.DestinationServiceName);
  const Weight = Checks.some(({ Status }) => Status === 'warning') ? Service.Weights.Warning : Math.max(1, Service.Weights.Passing);
  const isCritical = Checks.some(({ Status }) => Status === 'critical');
  if (isCritical || Weight < 1 || identity === '' || Service.Port < 1 || Service.Port > 65_535) return undefined;
  const Locality = localityOf(Service.Locality) ?? localityOf(Node.Locality);
  return {
    ID: `${Node.Node}/${Service.ID}`,
    Host: Service.Address || Node.Address,
    Port: Service.Port,
    Service: identity,
    Datacenter: Node.Datacenter,
    Weight,
    ...(Locality !== undefined && { Locality }),
  };
}

/** The catalog keeps the keys of a locality as they were written. */
export function localityOf(written: Readonly<Record<string, string>> | undefined): MeshLocality | undefined {
  const Region = written?.['Region'] ?? written?.['region'] ?? '';
  return Region === '' ? undefined : { Region, Zone: written?.['Zone'] ?? written?.['zone'] ?? '' };
}
