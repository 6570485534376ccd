import { escapeFormat, type ExtensionArguments, hasTarget } from '@lictor/mesh/internal';
import { namedConfig, type ProtoMessage, protoDuration, type Resources, schemaOf } from '../proto/index.ts';
import type { ExtensionContext } from './context.ts';
import { editChains, insertFilter, insertHttpFilter, readsHttp } from './filters.ts';
import { addExtensionCluster, addGrpcTarget } from './targets.ts';

type Arguments = ExtensionArguments<'builtin/ext-authz'>;
type HttpService = Arguments['Config']['HttpService'];
type HttpStatus = ProtoMessage<'envoy.type.v3.HttpStatus'>;

const LOCAL_CLUSTER = 'local_ext_authz';
const HTTP_TIMEOUT_MS = 1000;

/** Lets a server decide on each request, or on each connection where the chain does not read HTTP. */
export function applyExtAuthz(context: ExtensionContext, { ListenerType, InsertOptions, Config }: Arguments): Partial<Resources> {
  const isGrpc = hasTarget(Config.GrpcService);
  const common = {
    stat_prefix: Config.StatPrefix || 'response',
    transport_api_version: 'V3',
    failure_mode_allow: !context.isRequired,
    include_peer_certificate: Config.IncludePeerCertificate,
    bootstrap_metadata_labels_key: Config.BootstrapMetadataLabelsKey,
    grpc_service: isGrpc ? addGrpcTarget(context, Config.GrpcService, LOCAL_CLUSTER) : undefined,
  } as const;
  const { MaxRequestBytes, AllowPartialMessage, PackAsBytes } = Config.WithRequestBody;
  const forConnections = namedConfig('envoy.filters.network.ext_authz', 'envoy.extensions.filters.network.ext_authz.v3.ExtAuthz', common);
  const forRequests = namedConfig('envoy.filters.http.ext_authz', 'envoy.extensions.filters.http.ext_authz.v3.ExtAuthz', {
    ...common,
    http_service: isGrpc ? undefined : addHttpService(context, Config.HttpService),
    allowed_headers: headerMatcher(Config.HttpService.AuthorizationRequest.AllowedHeaders),
    clear_route_cache: Config.ClearRouteCache,
    metadata_context_namespaces: [...Config.MetadataContextNamespaces, 'consul'],
    status_on_error: statusOnError(Config.StatusOnError),
    ...(MaxRequestBytes > 0 && {
      with_request_body: { max_request_bytes: MaxRequestBytes, allow_partial_message: AllowPartialMessage, pack_as_bytes: PackAsBytes },
    }),
  });
  return editChains(context.resources, ListenerType || 'inbound', (filters) => {
    if (readsHttp(filters)) return insertHttpFilter(filters, forRequests, InsertOptions);
    if (isGrpc) return insertFilter(filters, forConnections, InsertOptions);
    // Failing the whole extension would let the owner of one upstream stop all updates of this proxy, by changing a protocol.
    context.added.warn(
      `builtin/ext-authz needs a GrpcService for TCP, so such connections are ${context.isRequired ? 'closed' : 'not checked'}`,
    );
    return context.isRequired ? [] : filters;
  });
}

/** @throws Error for a status that Envoy does not know */
export function statusOnError(status: number): HttpStatus | undefined {
  if (status === 0) return undefined;
  const known = schemaOf('envoy.type.v3.HttpStatus').field.code?.enum?.value[status];
  if (known === undefined) throw new Error(`Config.StatusOnError: Envoy does not know the status ${status}`);
  return { code: known.name as HttpStatus['code'] };
}

function addHttpService(
  context: ExtensionContext,
  { Target, PathPrefix, AuthorizationRequest: request, AuthorizationResponse: response }: HttpService,
): ProtoMessage<'envoy.extensions.filters.http.ext_authz.v3.HttpService'> {
  const cluster = addExtensionCluster(context, Target, LOCAL_CLUSTER, 'http');
  return {
    server_uri: { uri: cluster, cluster, timeout: protoDuration(Target.Timeout || HTTP_TIMEOUT_MS) },
    path_prefix: PathPrefix,
    authorization_request: { headers_to_add: request.HeadersToAdd.map(({ Key, Value }) => ({ key: Key, value: escapeFormat(Value) })) },
    authorization_response: {
      allowed_upstream_headers: headerMatcher(response.AllowedUpstreamHeaders),
      allowed_upstream_headers_to_append: headerMatcher(response.AllowedUpstreamHeadersToAppend),
      allowed_client_headers: headerMatcher(response.AllowedClientHeaders),
      allowed_client_headers_on_success: headerMatcher(response.AllowedClientHeadersOnSuccess),
      dynamic_metadata_from_headers: headerMatcher(response.DynamicMetadataFromHeaders),
    },
  };
}

function headerMatcher(
  written: HttpService['AuthorizationRequest']['AllowedHeaders'],
): ProtoMessage<'envoy.type.matcher.v3.ListStringMatcher'> | undefined {
  const patterns = written.map(({ Contains, Exact, Prefix, Suffix, SafeRegex, IgnoreCase }) => ({
    contains: Contains || undefined,
    exact: Exact || undefined,
    prefix: Prefix || undefined,
    suffix: Suffix || undefined,
    ...(SafeRegex === '' ? { ignore_case: IgnoreCase } : { safe_regex: { regex: SafeRegex } }),
  }));
  return patterns.length === 0 ? undefined : { patterns };
}
