import { encodeIntention } from '@lictor/mesh/internal';
import {
  type InternalContract,
  LictorError,
  type ReadReply,
  type RpcRequest,
  type RpcValue,
  TOPOLOGY_KINDS,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson, escapeHtml } from '../../reply/encode-json.ts';
import { absentReply, jsonReply, metaHeaders, type Reply, valueReply } from '../../reply/reply.ts';
import { sharedListSerializer, sharedTextListSerializer, type SlicedSerializer } from '../../reply/serializer.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readOptions } from '../../request/read-options.ts';
import { acl, type Handler, type Route } from '../../routing/route.ts';
import { withFailedMeta } from '../read.ts';

type Method = keyof InternalContract;

const serializeSummaries = sharedListSerializer((summary: object) => summary);
const serializeTexts = sharedTextListSerializer(formatText);
const filterAndPeer = ({ query }: ApiRequest) => ({ filter: query.get('filter'), peer: query.get('peer') });
const gateway = (request: ApiRequest) => ({ gateway: requireSuffix(request, 'gateway name') });

const nodes = list('Internal.NodeDump', serializeTexts, filterAndPeer);
const services = list('Internal.ServiceSummaries', serializeTexts, (request) => ({
  ...filterAndPeer(request),
  ...(request.query.has('instance-health') && { instanceHealth: true }),
}));
const exportedServices = list('Internal.ExportedServices', serializeSummaries, ({ query }) => ({ peer: query.get('peer') }));
const serviceGraph = list('Internal.ServiceGraph', serializeSummaries, () => ({}));
const gatewayServices = list('Internal.GatewayServices', serializeSummaries, gateway);
const gatewayIntentions = list('Internal.GatewayIntentions', sharedListSerializer(encodeIntention), gateway);

/** /v1/internal/ui: views of the catalog that would otherwise take a request for each node or service. */
export const internalUiRoutes = [
  { method: 'GET', path: '/v1/internal/ui/nodes', acl: acl.server('node', 'read'), handle: nodes },
  { method: 'GET', path: '/v1/internal/ui/node/', acl: acl.server('node', 'read'), handle: node },
  { method: 'GET', path: '/v1/internal/ui/services', acl: acl.server('service', 'read'), handle: services },
  { method: 'GET', path: '/v1/internal/ui/exported-services', acl: acl.server('service', 'read'), handle: exportedServices },
  { method: 'GET', path: '/v1/internal/ui/catalog-overview', acl: acl.server('operator', 'read'), handle: overview },
  { method: 'GET', path: '/v1/internal/ui/gateway-services-nodes/', acl: acl.server('service', 'read'), handle: gatewayServices },
  { method: 'GET', path: '/v1/internal/ui/gateway-intentions/', acl: acl.server('service', 'read'), handle: gatewayIntentions },
  { method: 'GET', path: '/v1/internal/ui/service-graph', acl: acl.server('service', 'read'), handle: serviceGraph },
  { method: 'GET', path: '/v1/internal/ui/service-topology/', acl: acl.server('service', 'read'), handle: topology },
] as const satisfies readonly Route[];

function list<M extends Method>(method: M, serialize: SlicedSerializer<RpcValue<M>>, ask: (request: ApiRequest) => RpcRequest<M>): Handler {
  return async (request, deps) => {
    const { value, meta } = await read(method, ask(request), request, deps);
    return jsonReply(await serialize(value, request.indent), metaHeaders(meta));
  };
}

async function node(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const asked = { node: requireSuffix(request, 'node name'), peer: request.query.get('peer') };
  const { value, meta } = await read('Internal.NodeInfo', asked, request, deps);
  return value === null ? absentReply(metaHeaders(meta)) : jsonReply(formatText(value, request.indent), metaHeaders(meta));
}

async function overview(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await read('Internal.CatalogOverview', {}, request, deps);
  return valueReply(request, value);
}

async function topology(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query } = request;
  const service = requireSuffix(request, 'service name');
  if (!query.has('kind')) throw badRequest('Missing service kind');
  const kind = TOPOLOGY_KINDS.find((each) => each === query.get('kind'));
  if (kind === undefined) throw badRequest(`Unsupported service kind ${JSON.stringify(query.get('kind'))}`);
  const { value, meta } = await read('Internal.ServiceTopology', { service, kind }, request, deps);
  return valueReply(request, { ...value, FilteredByACLs: meta.resultsFilteredByAcls }, metaHeaders(meta));
}

function formatText(json: string, indent: boolean): string {
  return indent ? encodeJson(JSON.parse(json), true) : escapeHtml(json);
}

/** Falls back to a stale read when there is no leader, as Consul does, because operators need the UI most during an outage. */
function read<M extends Method>(method: M, asked: RpcRequest<M>, request: ApiRequest, deps: ApiDeps): Promise<ReadReply<RpcValue<M>>> {
  refuseNamespace(request);
  const options = readOptions(request);
  const reply = deps.server.call(method, asked, options).catch((thrown: unknown) => {
    if (LictorError.from(thrown).code !== 'no-leader' || options.query?.consistency !== 'default') throw thrown;
    return deps.server.call(method, asked, { ...options, query: { ...options.query, consistency: 'stale' } });
  });
  return withFailedMeta(reply) as Promise<ReadReply<RpcValue<M>>>;
}
