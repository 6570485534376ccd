import { catalogProxyOf, representedBy } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import { accessLogsOf } from '@lictor/xds/internal';
import type { GrpcService } from '../grpc/call.ts';
import type { GrpcApiDeps } from './deps.ts';
import { refuseTenancy, requireToken, unary } from './methods.ts';

const FEATURES = [
  { feature_name: 'DATAPLANE_FEATURES_WATCH_SERVERS', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_EDGE_CERTIFICATE_MANAGEMENT', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_ENVOY_BOOTSTRAP_CONFIGURATION', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_FIPS', supported: false },
] as const;

/** Tells a dataplane the server's features, and the parameters for Envoy's bootstrap. */
export function dataplaneService({ server, permissions, config }: GrpcApiDeps): GrpcService {
  return {
    GetSupportedDataplaneFeatures: unary('hashicorp.consul.dataplane.GetSupportedDataplaneFeatures', async (_request, call) => {
      await requireToken(call, permissions);
      return { supported_dataplane_features: FEATURES };
    }),
    GetEnvoyBootstrapParams: unary('hashicorp.consul.dataplane.GetEnvoyBootstrapParams', async (request, { token, signal }) => {
      refuseTenancy(request);
      const query = { node: request.node_id ?? request.node_name ?? '', serviceId: request.service_id ?? request.proxy_id ?? '' };
      if (query.node === '' || query.serviceId === '')
        throw new LictorError('invalid-argument', "the node's name or ID and the proxy's ID are required");
      const { value } = await server.call('Catalog.NodeServices', { ...query, mergeCentralConfig: true }, { token, signal });
      const { node, proxy } = catalogProxyOf(value, query.serviceId);
      return {
        service: representedBy(proxy),
        identity: representedBy(proxy),
        namespace: 'default',
        partition: 'default',
        datacenter: config().datacenter,
        node_name: node.Node,
        config: proxy.Proxy.Config ?? {},
        access_logs: accessLogsOf(proxy.Proxy.AccessLogs)?.map((log) => JSON.stringify(log)),
      };
    }),
  };
}
