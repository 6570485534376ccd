import { parseHostPort } from '@lictor/base';
import { adviseDuration, parseDuration, type TapFilter, type TrafficQuery, UnknownMethodError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { jsonReply, metaHeaders, type Reply, valueReply } from '../../reply/reply.ts';
import { encodeWithLists } from '../../reply/sliced-json.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { parseIndex, readOptions } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';

const OUTCOMES = ['allowed', 'denied', 'audited', 'failed', 'trouble'] as const;

const LOOK_UP_INSTANCE: openApi.Operation = {
  id: 'lookUpInstance',
  summary: 'Find the services that need mutual TLS at the address of an instance',
  parameters: [openApi.required('address', 'The IP and port that a caller dials.'), openApi.dc],
  answer: openApi.listOf(openApi.named('StrictService')),
};
const TAP_SERVICE: openApi.Operation = {
  id: 'tapService',
  summary: 'Show the calls that a service has received since the last read',
  parameters: [
    openApi.segment('service', 'The name of the called service.'),
    openApi.query('index', 'The X-Consul-Index of the last read. Without it the answer has no records.', openApi.integer),
    openApi.query('source', 'Only calls from this service.'),
    openApi.query('method', 'Only requests with this method.'),
    openApi.query('path', 'Only requests whose path begins with this.'),
    openApi.query('status', 'Only requests with this status, such as 404 or 5xx.'),
    openApi.query('outcome', 'Only calls with this outcome.', openApi.enumOf('allowed', 'denied', 'audited', 'failed', 'trouble')),
    openApi.dc,
  ],
  answer: openApi.named('TapPage'),
};
const GET_TRAFFIC: openApi.Operation = {
  id: 'getTraffic',
  summary: 'Show the observed calls between services',
  parameters: [
    openApi.query('service', 'Only calls from or to this service.'),
    openApi.query('source', 'Only calls from this service.'),
    openApi.query('destination', 'Only calls to this service.'),
    openApi.query('series', 'Add the counts of each minute.', openApi.TRUE),
    openApi.query('instances', 'Add the calls to each instance of the destination.', openApi.TRUE),
    openApi.period,
    openApi.dc,
  ],
  answer: openApi.named('ObservedTraffic'),
};

/** Lictor's own endpoints about calls: which services have called which, single calls, and the services at an address. */
export const trafficRoutes = [
  { method: 'GET', path: '/v1/connect/traffic', acl: acl.server('service', 'read'), handle: list, openApi: GET_TRAFFIC },
  { method: 'GET', path: '/v1/connect/tap/', acl: acl.server('service', 'write'), handle: readTap, openApi: TAP_SERVICE },
  { method: 'GET', path: '/v1/connect/instance', acl: acl.items('service', 'read'), handle: lookUpInstance, openApi: LOOK_UP_INSTANCE },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await deps.server.call('Traffic.List', parseTrafficQuery(request), readOptions(request));
  return jsonReply(await encodeWithLists(value, request.indent), metaHeaders(meta));
}

export function parseWindowMs({ query }: ApiRequest, absent: string): number {
  const window = query.get('window') || absent;
  const windowMs = parseDuration(window);
  if (windowMs === undefined) throw badRequest(`Invalid window: ${adviseDuration(window)}`);
  return windowMs;
}

function parseTrafficQuery(request: ApiRequest): TrafficQuery {
  const { query } = request;
  return {
    windowMs: parseWindowMs(request, '1h'),
    service: query.get('service'),
    source: query.get('source'),
    destination: query.get('destination'),
    series: query.has('series'),
    instances: query.has('instances'),
  };
}

/** GET /v1/connect/tap/:service, Lictor's own endpoint: the calls that a service has received after `index`. It does not block. */
async function readTap(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { pathSuffix: destination, token, datacenter } = request;
  if (destination === '') throw badRequest('Missing service name');
  const after = Math.min(Number(parseIndex(request.query.get('index'))), Number.MAX_SAFE_INTEGER);
  const query = { destination, filter: parseFilter(request), after };
  const { value, meta } = await deps.server.call('Tap.Read', query, { token, datacenter }).catch(explainOldServer);
  return jsonReply(await encodeWithLists(value, request.indent), metaHeaders(meta));
}

function parseFilter({ query }: ApiRequest): TapFilter {
  const outcome = OUTCOMES.find((each) => each === query.get('outcome'));
  if (outcome === undefined && query.get('outcome') !== '')
    throw badRequest(`Invalid tap: the outcome must be one of ${OUTCOMES.join(', ')}`);
  const status = query.get('status').toLowerCase();
  return { source: query.get('source'), method: query.get('method'), path: query.get('path'), status, ...(outcome && { outcome }) };
}

function explainOldServer(thrown: unknown): never {
  if (!(thrown instanceof UnknownMethodError)) throw thrown;
  throw badRequest('A server runs a version of Lictor that cannot tap. Upgrade all servers first');
}

/** GET /v1/connect/instance, Lictor's own endpoint: the services that accept only mutual TLS at an address which callers dial directly. */
async function lookUpInstance(request: ApiRequest, { server }: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const place = parseHostPort(request.query.get('address'));
  if (place === undefined) throw badRequest('address must be IP:PORT');
  const { value, meta } = await server.call('Catalog.StrictServices', { at: { address: place.host, port: place.port } }, options);
  return valueReply(request, value, metaHeaders(meta));
}
