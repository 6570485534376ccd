import { firedEvent, schema } from '@lictor/protocol';
import type { UserEvent } from '../../contracts/index.ts';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { jsonReply, type Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { parseIndex, parseWait } from '../request/read-options.ts';
import { resolveAuthorizer } from '../routing/authorize.ts';
import { acl, type Route } from '../routing/route.ts';

/** /v1/event. The ACL rule depends on each event's name. */
export const eventRoutes = [
  { method: 'PUT', path: '/v1/event/fire/', acl: acl.local('event', 'write', (request) => request.pathSuffix), handle: fire },
  { method: 'GET', path: '/v1/event/list', acl: acl.items('event', 'read'), handle: list },
] as const satisfies readonly Route[];

/** Far above the payload of one gossip message, which the events enforce. Consul had no limit here (CVE-2025-11375). */
const PAYLOAD_MAX_BYTES = 65_536;

const encodeEvent = schema.encoder(schema.completeObject({ ...firedEvent.fields, LTime: schema.integer() }));

async function fire(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query, pathSuffix: name } = request;
  if (name === '') throw badRequest('Missing name');
  const body = await readBody(request.message, PAYLOAD_MAX_BYTES, () => `Request body too large, max size: ${PAYLOAD_MAX_BYTES} bytes.`);
  const wanted = {
    Name: name,
    Payload: body.length === 0 ? null : body,
    NodeFilter: query.get('node'),
    ServiceFilter: query.get('service'),
    TagFilter: query.get('tag'),
  };
  const event = await deps.events.fire(wanted, { token: request.token, datacenter: request.datacenter });
  return jsonReply(encodeJson(encodeEvent({ ...event, LTime: 0 }), request.indent));
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { maxWaitMs } = parseWait(request);
  const index = parseIndex(request.query.get('index'));
  const name = request.query.get('name') || undefined;
  if (index > 0n && index === deps.events.index(name)) {
    await deps.events.waitForChange(index, maxWaitMs, name, request.signal);
  }
  const events = await visible(request, deps, deps.events.list(name));
  return jsonReply(encodeJson(events.map(encodeEvent), request.indent), ['X-Consul-Index', String(deps.events.index(name))]);
}

async function visible(request: ApiRequest, deps: ApiDeps, events: readonly UserEvent[]): Promise<readonly UserEvent[]> {
  const authorizer = await resolveAuthorizer(request.token, request.config.aclEnabled, deps);
  return events.filter((event) => authorizer.allows('event', event.Name, 'read'));
}
