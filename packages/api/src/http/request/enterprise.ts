import type { ApiRequest } from './api-request.ts';
import { badRequest } from '../errors.ts';

/** The fields of Consul Enterprise in a body. Clients that are written for both editions send them empty. */
export const ENTERPRISE_KEYS = ['Namespace', 'Partition'] as const;

/** Refuses namespaces and partitions, which are Enterprise features, with the text of Consul's open edition. */
export function refuseNamespace(request: ApiRequest): void {
  if (request.header('x-consul-namespace') !== '')
    throw badRequest('Invalid header: "X-Consul-Namespace" - Namespaces are a Consul Enterprise feature');
  if (request.query.get('ns') !== '') throw badRequest('Invalid query parameter: "ns" - Namespaces are a Consul Enterprise feature');
  refusePartition(request);
}

export function refusePartition(request: ApiRequest): void {
  if (request.header('x-consul-partition') !== '')
    throw badRequest('Invalid header: "X-Consul-Partition" - Partitions are a Consul Enterprise feature');
  if (request.query.get('partition') !== '')
    throw badRequest('Invalid query parameter: "partition" - Partitions are a Consul Enterprise feature');
}
