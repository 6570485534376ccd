import { type Cluster, type EnvoyAddress, HTTP_OPTIONS, socketAddress, typed } from '../proto/index.ts';
import type { SocketTarget } from './options.ts';

/** A cluster with one fixed endpoint. */
export function fixedCluster(name: string, target: SocketTarget, protocol: 'http' | 'http2'): Cluster {
  const explicit_http_config = protocol === 'http' ? { http_protocol_options: {} } : { http2_protocol_options: {} };
  return {
    name,
    type: 'STATIC',
    connect_timeout: '5s',
    typed_extension_protocol_options: { [HTTP_OPTIONS]: typed(HTTP_OPTIONS, { explicit_http_config }) },
    load_assignment: { cluster_name: name, endpoints: [{ lb_endpoints: [{ endpoint: { address: targetAddress(target) } }] }] },
  };
}

export function targetAddress(target: SocketTarget): EnvoyAddress {
  return 'path' in target ? { pipe: { path: target.path } } : socketAddress(target.host, target.port);
}
