import type { MetricLabels } from '@lictor/base';
import type { ClusterName } from '@lictor/traffic/internal';

// These are the labels that `consul connect envoy` has Envoy add to its series, or extract from their names.

/** The name that Consul gives Envoy's cluster for the service beside the proxy. */
export const LOCAL_CLUSTER: ClusterName = { cluster: 'local_app', service: '', subset: '', datacenter: '' };

/** The labels of all series, which name the proxy's own service. */
export function sourceLabels(service: string, datacenter: string): MetricLabels {
  return { local_cluster: service, ...serviceLabels('source', service, datacenter) };
}

export function serviceLabels(role: 'source' | 'upstream' | 'destination', service: string, datacenter: string): MetricLabels {
  return {
    [`consul_${role}_service`]: service,
    [`consul_${role}_namespace`]: 'default',
    [`consul_${role}_partition`]: 'default',
    [`consul_${role}_datacenter`]: datacenter,
  };
}

export function destinationLabels({ service, subset, datacenter }: ClusterName): MetricLabels {
  return { ...serviceLabels('destination', service, datacenter), ...(subset !== '' && { consul_destination_service_subset: subset }) };
}

/**
 * Derives the metric labels of a gateway's target from its SNI name. Service, subset and datacenter are empty unless the name has the form
 * `[subset.]service.namespace.datacenter.internal.<id>.consul`.
 */
export function clusterOfServerName(serverName: string): ClusterName {
  const [, subset = '', service = '', datacenter = ''] =
    /^(?:([^.]+)\.)?([^.*]+)\.[^.]+\.([^.]+)\.internal\.[^.]+\.consul$/.exec(serverName) ?? [];
  return { cluster: serverName.replace(/^\*\./, ''), service, subset, datacenter };
}
