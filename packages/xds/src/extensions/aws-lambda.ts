import { type ExtensionArguments, isHttpLike, readExtensions, type WrittenExtension } from '@lictor/mesh/internal';
import { isSameName, type ProxySnapshot } from '@lictor/protocol/internal';
import { type Cluster, type HttpManager, namedConfig, type Resources } from '../proto/index.ts';
import { loadAssignment } from '../resources/clusters.ts';
import { envoyServerIdentity } from '../resources/server-identity.ts';
import { addTrustedRoots, tlsParameters, UPSTREAM_TLS } from '../resources/tls.ts';
import type { EnvoyEnvironment, ExtensionContext } from './context.ts';
import { editChains, editManager, insertFilter } from './filters.ts';

export const LAMBDA = 'builtin/aws/lambda';

/** A service that stands for a Lambda function, which this proxy has to invoke. */
export interface LambdaService {
  readonly service: string;
  readonly datacenter: string;
  readonly protocol: string;
  /** The server names of the service and its subsets, with which the names of its clusters end. */
  readonly serverNames: readonly string[];
  readonly extension: WrittenExtension;
}

/** The last proxy on the way invokes a function: the terminating gateway where there is one, and otherwise the caller's sidecar. */
export function findLambdaServices({ Upstreams, Gateway, Sidecar, Datacenter }: ProxySnapshot): readonly LambdaService[] {
  if (Gateway !== undefined) {
    return [...Map.groupBy(Gateway.Terminated, ({ Service }) => Service)].flatMap(([service, targets]) => {
      const { ServiceDefaults, Protocol: protocol } = targets[0]!.Inbound;
      const extension = lambdaOf(ServiceDefaults?.EnvoyExtensions);
      return extension
        ? [{ service, datacenter: Datacenter, protocol, serverNames: targets.map(({ ServerName }) => ServerName), extension }]
        : [];
    });
  }
  return Object.entries(Upstreams).flatMap(([id, { Chain }]) => {
    const extension = lambdaOf(Chain.EnvoyExtensions);
    if (extension === undefined || Sidecar?.TerminatedUpstreams.includes(id)) return [];
    // The chain may also lead to other services, whose clusters the function's owner must not be able to replace.
    const own = Object.values(Chain.Targets).filter(({ Service }) => isSameName(Service, Chain.ServiceName));
    const serverNames = own.map(({ Name, ID }) => Name ?? ID);
    return [{ service: Chain.ServiceName, datacenter: Chain.Datacenter, protocol: Chain.Protocol, serverNames, extension }];
  });
}

function lambdaOf(extensions: unknown): WrittenExtension | undefined {
  return readExtensions(extensions).findLast(({ Name }) => Name === LAMBDA);
}

export function applyLambda(
  context: ExtensionContext,
  { ARN, PayloadPassthrough, InvocationMode }: ExtensionArguments<typeof LAMBDA>,
  { service, datacenter, protocol, serverNames }: LambdaService,
  environment: EnvoyEnvironment,
): Partial<Resources> {
  if (!isHttpLike(protocol)) throw new Error('the service needs the protocol http');
  const { resources, added } = context;
  const [, partition, , region] = ARN.split(':');
  const host = `lambda.${region}.amazonaws.com${partition === 'aws-cn' ? '.cn' : ''}`;
  const filter = namedConfig('envoy.filters.http.aws_lambda', 'envoy.extensions.filters.http.aws_lambda.v3.Config', {
    arn: ARN,
    payload_passthrough: PayloadPassthrough,
    invocation_mode: InvocationMode.toLowerCase() === 'asynchronous' ? 'ASYNCHRONOUS' : 'SYNCHRONOUS',
    // The signature covers the host, so it gets its final value before the router can rewrite it.
    host_rewrite: host,
  });
  const invoke = ({ http_filters = [], ...manager }: HttpManager): HttpManager => {
    const isOwn = manager.stat_prefix === `upstream.${service}.default.default.${datacenter}`;
    const isMissing = isOwn && !http_filters.some(({ name }) => name === filter.name);
    return { ...manager, http_filters: isMissing ? insertFilter(http_filters, filter) : http_filters };
  };
  const isReplaced = (name = ''): boolean => serverNames.includes(name.slice(name.lastIndexOf('~') + 1));
  return {
    ...editChains(resources, added.snapshot.Gateway ? 'inbound' : 'outbound', (filters) => editManager(filters, invoke)),
    clusters: resources.clusters.map((cluster) =>
      isReplaced(cluster.name) ? lambdaCluster(context, cluster, host, environment) : cluster,
    ),
    endpoints: resources.endpoints.filter(({ cluster_name }) => !isReplaced(cluster_name)),
  };
}

function lambdaCluster(
  { added }: ExtensionContext,
  { name, connect_timeout, circuit_breakers }: Cluster,
  host: string,
  { publicRoots }: EnvoyEnvironment,
): Cluster {
  const roots = publicRoots?.() ?? [];
  if (roots.length === 0) throw new Error(`there is no CA to verify ${host}`);
  const { sni, ...names } = envoyServerIdentity(host);
  const combined_validation_context = {
    default_validation_context: names,
    validation_context_sds_secret_config: addTrustedRoots(added, 'public-roots', roots),
  } as const;
  return {
    name,
    connect_timeout,
    circuit_breakers,
    type: 'LOGICAL_DNS',
    dns_lookup_family: 'V4_ONLY',
    // A name server that does not answer must not hold up the caller's other clusters.
    wait_for_warm_on_init: false,
    metadata: { filter_metadata: { 'com.amazonaws.lambda': { egress_gateway: true } } },
    load_assignment: { cluster_name: name, ...loadAssignment([[{ Host: host, Port: 443, Weight: 1 }]]) },
    transport_socket: namedConfig('tls', UPSTREAM_TLS, {
      sni,
      common_tls_context: { tls_params: tlsParameters(), combined_validation_context },
    }),
  };
}
